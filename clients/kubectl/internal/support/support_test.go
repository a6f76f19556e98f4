package support

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"
)

// Every place of a pod that a user may have put a secret into; each is called S3CR3T and a number.
const pod = `{
  "kind": "Pod",
  "metadata": {"name": "demo-0", "managedFields": [{"manager": "S3CR3T0"}],
    "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "S3CR3T1", "ringrift.io/template": "digest"}},
  "spec": {
    "containers": [
      {"name": "worker", "image": "busybox", "command": ["run", "S3CR3T2"], "args": ["S3CR3T3"],
       "env": [{"name": "DATABASE", "value": "S3CR3T4"}], "lifecycle": {"preStop": {"exec": {"command": ["S3CR3T5"]}}},
       "livenessProbe": {"httpGet": {"httpHeaders": [{"name": "X-Key", "value": "S3CR3T6"}]}}}],
    "initContainers": [
      {"name": "ringrift-agent", "image": "ringrift/agent", "env": [{"name": "RINGRIFT_NODE_ID", "value": "demo-0"}, {"name": "RINGRIFT_CLUSTER_AUTH_TOKEN", "value": "S3CR3T7"}]},
      {"name": "migrate", "args": ["S3CR3T8"]}],
    "volumes": [{"name": "s", "csi": {"driver": "d", "volumeAttributes": {"k": "S3CR3T9"}}}, {"name": "tls", "secret": {"secretName": "demo-tls"}}]},
  "status": {"containerStatuses": [{"name": "worker", "lastState": {"terminated": {"exitCode": 1, "message": "S3CR3T10"}}}]}}`

const log = `2026-01-02 INFO [HTTP] Listening on 0.0.0.0:8770 (TLS)
Authorization: Bearer S3CR3T20abcdefgh
connecting to postgres://worker:S3CR3T21@db:5432/x
{"password":"S3CR3T22", "user": "u"}
DB_PASSWORD=S3CR3T23 started
eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJTM0NSM1QifQ.S3CR3T24
-----BEGIN EC PRIVATE KEY-----
S3CR3T25
-----END EC PRIVATE KEY-----
the end
`

func TestNoSecretIsInAReport(t *testing.T) {
	var object map[string]any
	if err := json.Unmarshal([]byte(pod), &object); err != nil {
		t.Fatal(err)
	}
	var files Files
	files.Object("pod.yaml", object)
	files.Object("pods.yaml", map[string]any{"kind": "PodList", "items": []any{object}})
	files.Text("logs/demo-0.log", log)
	files.Object("rrc.yaml", map[string]any{
		"hooks": map[string]any{"events": "https://chat.example.com/S3CR3T30"}, "waiting": map[string]any{"message": "S3CR3T31"},
	})
	files.Text("events.txt", EventMessage("Unhealthy", "spec.containers{db}", "mysql -pS3CR3T32 timed out")+
		EventMessage("FailedCreate", "", "S3CR3T33")+EventMessage("Unhealthy", "spec.initContainers{ringrift-agent}", "503"))
	files.Missing("nodes", io.ErrUnexpectedEOF)
	var packed bytes.Buffer
	if err := files.Write(&packed, "report", time.Unix(0, 0)); err != nil {
		t.Fatal(err)
	}

	contents := unpack(t, &packed)
	for path, content := range contents {
		if at := strings.Index(content, "S3CR3T"); at >= 0 {
			t.Errorf("%s has a secret:\n%s", path, content[max(0, at-200):min(len(content), at+50)])
		}
	}
	for path, wanted := range map[string][]string{
		"report/pod.yaml":          {"busybox", "RINGRIFT_NODE_ID", "secretName: demo-tls", "exitCode: 1", "ringrift.io/template: digest"},
		"report/events.txt":        {"503"},
		"report/pods.yaml":         {"busybox"},
		"report/logs/demo-0.log":   {"Listening on 0.0.0.0:8770 (TLS)", "the end", "user"},
		"report/missing/nodes.txt": {"unexpected EOF"},
	} {
		for _, words := range wanted {
			if !strings.Contains(contents[path], words) {
				t.Errorf("%s lacks %q:\n%s", path, words, contents[path])
			}
		}
	}
}

func unpack(t *testing.T, packed io.Reader) map[string]string {
	t.Helper()
	compressed, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	contents := map[string]string{}
	for archive := tar.NewReader(compressed); ; {
		header, err := archive.Next()
		if err == io.EOF {
			return contents
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(archive)
		if err != nil {
			t.Fatal(err)
		}
		contents[header.Name] = string(content)
	}
}

func TestTheRecordedSpecIsRemoved(t *testing.T) {
	if scrubbed := Scrub("acceptedSpec:\n  secretData: H4sI/a+b==\n"); strings.Contains(scrubbed, "H4sI") || strings.Contains(scrubbed, "b==") {
		t.Errorf("a template's variables may be secret, but the bundle has: %s", scrubbed)
	}
}
