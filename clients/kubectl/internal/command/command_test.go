package command

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// run executes a command line against an API server that answers so, and returns the exit code and everything that was said.
func run(t *testing.T, answer http.HandlerFunc, words ...string) (int, string) {
	t.Helper()
	return runOn(t, httptest.NewServer(answer), words...)
}

func runOn(t *testing.T, server *httptest.Server, words ...string) (int, string) {
	t.Helper()
	t.Cleanup(server.Close)
	kubeconfig := filepath.Join(t.TempDir(), "config")
	document := `{"apiVersion": "v1", "kind": "Config", "current-context": "here", "clusters": [{"name": "c", "cluster": {"server": "` + server.URL + `"}}],
		"users": [{"name": "u", "user": {"token": "x"}}], "contexts": [{"name": "here", "context": {"cluster": "c", "user": "u", "namespace": "prod"}}]}`
	if err := os.WriteFile(kubeconfig, []byte(document), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", kubeconfig)
	var said bytes.Buffer
	code := Run("1.2.3", append([]string{"kubectl-ringrift"}, words...), strings.NewReader(""), &said, &said)
	return code, said.String()
}

func nobody(http.ResponseWriter, *http.Request) {}

func TestWhatIsWrongIsSaidWithAWayOut(t *testing.T) {
	refuse := func(status int, words string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, words, status) }
	}
	for _, c := range []struct {
		name   string
		answer http.HandlerFunc
		words  []string
		code   int
		said   string
	}{
		{"no such type", refuse(http.StatusNotFound, "404 page not found"), []string{"status"}, 6, `CRD is not installed (context "here")`},
		{"a stranger", refuse(http.StatusUnauthorized, "Unauthorized"), []string{"status", "demo"}, 5, `failed: the credentials of context "here"`},
		{"an unknown context", nobody, []string{"status", "--context=there"}, 2, `no context "there". Available contexts: here.`},
		{"a bad name", nobody, []string{"status", "de\x1bmo"}, 2, `Invalid RingRiftCluster name "de\x1bmo"`},
		{"a bad stage", nobody, []string{"stage", "demo", "5"}, 2, `Invalid stage "5": must be 0 (polling, Bully) to 4 (SWIM, Raft).`},
		{"a bad format", nobody, []string{"status", "-o", "yaml"}, 2, "the only format is json"},
		{"an unknown command", nobody, []string{"stauts"}, 2, `unknown command "stauts"`},
		{"a cordon that is too long", nobody, []string{"cordon", "demo-0", "--for=1000h"}, 2, "must be 1s to 720h"},
		{"no backup", nobody, []string{"restore", "demo"}, 2, `required flag(s) "file" not set`},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, said := run(t, c.answer, c.words...)
			if code != c.code || !strings.Contains(said, c.said) {
				t.Errorf("ended with %d and said: %s", code, said)
			}
		})
	}
}

func TestAServerWhoseCertificateIsNotTrustedIsNotReached(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(nobody))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	if code, said := runOn(t, server, "status"); code != 7 || !strings.Contains(said, "certificate signed by unknown authority. Check --context") {
		t.Errorf("ended with %d and said: %s", code, said)
	}
}

func TestHelpListsTheExitCodes(t *testing.T) {
	code, said := run(t, nobody, "--help")
	if code != 0 || !strings.Contains(said, "  8  the stage change failed") {
		t.Errorf("ended with %d and said: %s", code, said)
	}
}

func TestVersion(t *testing.T) {
	if code, said := run(t, nobody, "version"); code != 0 || said != "kubectl-ringrift 1.2.3\n" {
		t.Errorf("ended with %d and said: %s", code, said)
	}
}

func TestEveryShellGetsItsCompletion(t *testing.T) {
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if code, said := run(t, nobody, "completion", shell); code != 0 || !strings.Contains(said, "kubectl-ringrift") {
			t.Errorf("%s: ended with %d and said: %s", shell, code, said)
		}
	}
}

func TestABackupThatWasCutIsNotSaved(t *testing.T) {
	path := filepath.Join(t.TempDir(), "backup.gz")
	if err := os.WriteFile(path, []byte("\x1f\x8b\x08\x00cut"), 0o600); err != nil {
		t.Fatal(err)
	}
	list := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"}}`))
	}
	if code, said := run(t, list, "restore", "demo", "-f", path, "--yes"); code != 1 || !strings.Contains(said, "incomplete or corrupt") {
		t.Errorf("ended with %d and said: %s", code, said)
	}
}

func TestABackupMayComeThroughAPipe(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	from, to, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, _ = io.WriteString(zip, "state")
	_ = zip.Close()
	_, _ = to.Write(packed.Bytes())
	_ = to.Close()

	backup, err := (&app{}).openBackup(fmt.Sprintf("/dev/fd/%d", from.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	body, err := backup.all()
	if err != nil {
		t.Fatal(err)
	}
	if content, err := io.ReadAll(body); err != nil || !bytes.Equal(content, packed.Bytes()) {
		t.Errorf("got %q, %v", content, err)
	}
	backup.close()
	if left, _ := os.ReadDir(os.TempDir()); len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestAFileIsReplacedWholeOrNotAtAll(t *testing.T) {
	path := filepath.Join(t.TempDir(), "backup.gz")
	write := func(words string, err error) error {
		_, failed := saveAs(path, func(to io.Writer) error {
			_, _ = io.WriteString(to, words)
			return err
		})
		return failed
	}
	if err := write("old", nil); err != nil {
		t.Fatal(err)
	}
	if err := write("half", io.ErrUnexpectedEOF); err == nil {
		t.Error("it was cut")
	}
	content, err := os.ReadFile(path)
	if err != nil || string(content) != "old" {
		t.Errorf("got %q, %v", content, err)
	}
	if left, _ := os.ReadDir(filepath.Dir(path)); len(left) != 1 {
		t.Errorf("left behind: %v", left)
	}
	if _, err := saveAs(os.DevNull, nil); err == nil {
		t.Error("a device was replaced")
	}
}
