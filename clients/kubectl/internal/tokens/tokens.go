// Package tokens makes tokens with limited rights, and reads and writes what is stored of them: a hash and the rights.
package tokens

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
)

// The operator and the agents have the same limits.
const (
	MaxTokens    = 250
	DefaultLease = 10 * time.Minute
	maxStored    = 1000
	maxName      = 30
	maxType      = 128
	minLease     = 10 * time.Second
	maxLease     = 24 * time.Hour
)

// Roles are all that there are.
var Roles = []string{"worker", "submit", "read"}

var namePattern = regexp.MustCompile(`^[a-z0-9](-?[a-z0-9])*$`)

// Token is what is stored of a token.
type Token struct {
	Name string `json:"name"`
	Role string `json:"role"`
	// Types is empty for all work types.
	Types        []string  `json:"types,omitempty"`
	Created      time.Time `json:"created,omitzero"`
	Expires      time.Time `json:"expires,omitzero"`
	LeaseSeconds int       `json:"leaseSeconds,omitempty"`
	hash         string
}

// Issue checks the token's rights and gives it a hash. It returns the secret, which is stored nowhere.
func (t *Token) Issue() (string, error) {
	random := make([]byte, 32)
	if _, err := rand.Read(random); err != nil {
		return "", err
	}
	secret := "rrt_" + t.Name + "_" + hex.EncodeToString(random)
	t.hash = sum(secret)
	return secret, t.check()
}

func (t *Token) check() error {
	lease := time.Duration(t.LeaseSeconds) * time.Second
	switch {
	case len(t.Name) > maxName || !namePattern.MatchString(t.Name):
		return fmt.Errorf("Invalid token name %q: must be 1 to %d characters of a-z and 0-9, with single hyphens between them", t.Name, maxName)
	case !slices.Contains(Roles, t.Role):
		return fmt.Errorf("--role is %q: must be one of %s", t.Role, strings.Join(Roles, ", "))
	case slices.ContainsFunc(t.Types, func(name string) bool { return name == "" || len(utf16.Encode([]rune(name))) > maxType }):
		return fmt.Errorf("--types is %q: each work type must have 1 to %d characters", strings.Join(t.Types, ","), maxType)
	case t.Role == "worker" && (lease < minLease || lease > maxLease):
		return fmt.Errorf("--lease is %s: must be 10s to 24h", lease)
	case len(t.Encode()) > maxStored:
		return fmt.Errorf("--types names more than one token can hold (%d types): create several tokens", len(t.Types))
	}
	return nil
}

// Encode returns the value of the Secret's key.
func (t *Token) Encode() []byte {
	fields := url.Values{"role": {t.Role}, "sha256": {t.hash}, "type": t.Types}
	for name, at := range map[string]time.Time{"created": t.Created, "expires": t.Expires} {
		if !at.IsZero() {
			fields.Set(name, at.UTC().Format(time.RFC3339))
		}
	}
	if t.LeaseSeconds > 0 {
		fields.Set("lease", strconv.Itoa(t.LeaseSeconds))
	}
	return []byte(fields.Encode())
}

// IsExpired says whether agents refuse it at that time.
func (t *Token) IsExpired(now time.Time) bool { return !t.Expires.IsZero() && !now.Before(t.Expires) }

// Decode returns the tokens of a Secret, by name. Fields that cannot be read are empty.
func Decode(data map[string][]byte) []Token {
	all := []Token{}
	for _, name := range slices.Sorted(maps.Keys(data)) {
		fields, _ := url.ParseQuery(strings.TrimSpace(string(data[name])))
		token := Token{Name: name, Role: fields.Get("role"), Types: fields["type"], hash: fields.Get("sha256")}
		token.Created, _ = time.Parse(time.RFC3339, fields.Get("created"))
		token.Expires, _ = time.Parse(time.RFC3339, fields.Get("expires"))
		token.LeaseSeconds, _ = strconv.Atoi(fields.Get("lease"))
		all = append(all, token)
	}
	return all
}

// Digest is what an agent with exactly these tokens shows in /status.
func Digest(all []Token) string {
	var hashes []string
	for _, token := range all {
		if token.hash != "" {
			hashes = append(hashes, token.hash)
		}
	}
	slices.Sort(hashes)
	return sum(strings.Join(hashes, ","))[:16]
}

// ParseExpiry reads a duration such as 12h or 30d, a date, or a time in RFC 3339.
func ParseExpiry(word string, now time.Time) (time.Time, error) {
	var end time.Time
	if days, err := strconv.ParseUint(strings.TrimSuffix(word, "d"), 10, 16); err == nil && strings.HasSuffix(word, "d") {
		end = now.UTC().AddDate(0, 0, int(days))
	} else if lasts, err := time.ParseDuration(word); err == nil {
		end = now.Add(lasts)
	} else if end, err = time.Parse(time.RFC3339, word); err != nil {
		end, _ = time.Parse(time.DateOnly, word)
	}
	if !end.After(now) {
		return end, fmt.Errorf("--expires is %q: must be a duration such as 12h or 30d, or a future time such as %s", word, now.UTC().AddDate(0, 1, 0).Format(time.RFC3339))
	}
	return end, nil
}

func sum(text string) string {
	hash := sha256.Sum256([]byte(text))
	return hex.EncodeToString(hash[:])
}
