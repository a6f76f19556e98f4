package tokens

import (
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func TestOnlyTheHashIsStored(t *testing.T) {
	token := Token{Name: "gpu-1", Role: "worker", Types: []string{"a b&c", "é"}, Created: now, Expires: now.Add(time.Hour), LeaseSeconds: 600}
	secret, err := token.Issue()
	if err != nil || !regexp.MustCompile(`^rrt_gpu-1_[0-9a-f]{64}$`).MatchString(secret) {
		t.Fatal(secret, err)
	}
	stored := string(token.Encode())
	if strings.Contains(stored, secret[10:]) || !strings.Contains(stored, "sha256="+sum(secret)) || strings.Contains(stored, " ") {
		t.Error(stored)
	}
	if read := Decode(map[string][]byte{"gpu-1": token.Encode()}); !reflect.DeepEqual(read, []Token{token}) {
		t.Errorf("%+v", read)
	}
}

// LimitedTokensTest of the agent has the same value.
func TestTheDigestIsTheAgents(t *testing.T) {
	if got := Digest([]Token{{hash: strings.Repeat("b", 64)}, {}, {hash: strings.Repeat("a", 64)}}); got != "b1da1a1755748f47" {
		t.Error(got)
	}
}

func TestWrongRightsAreRefusedByName(t *testing.T) {
	for want, token := range map[string]Token{
		`Invalid token name "a--b"`: {Name: "a--b", Role: "read"},
		`Invalid token name ""`:     {Role: "read"},
		"--role":                    {Name: "a", Role: "admin"},
		"--types is":                {Name: "a", Role: "read", Types: []string{"x", ""}},
		"--lease":                   {Name: "a", Role: "worker", LeaseSeconds: 1},
		"several tokens":            {Name: "a", Role: "read", Types: strings.Fields(strings.Repeat("a-long-type ", 99))},
	} {
		if _, err := token.Issue(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestExpiry(t *testing.T) {
	for word, want := range map[string]string{
		"90m": "2026-01-02T04:34:05Z", "30d": "2026-02-01T03:04:05Z", "2026-03-01": "2026-03-01T00:00:00Z", "2027-01-01T10:00:00Z": "2027-01-01T10:00:00Z",
	} {
		if got, err := ParseExpiry(word, now); err != nil || got.Format(time.RFC3339) != want {
			t.Error(word, got, err)
		}
	}
	for _, word := range []string{"", "30", "0d", "-1h", "2020-01-01", "soon"} {
		if _, err := ParseExpiry(word, now); err == nil {
			t.Errorf("%q was taken", word)
		}
	}
}
