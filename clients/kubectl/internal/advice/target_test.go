package advice

import (
	"encoding/json"
	"testing"
)

func TestEveryProgramGetsTheFlagsInItsOwnForm(t *testing.T) {
	prod := Target{"context": "prod", "kubeconfig": "/my $1/config"}
	const flags = " --kubeconfig '/my $1/config' --context prod "
	for advice, want := range map[string]string{
		"run: kubectl ringrift backup -n a demo":               "run: kubectl ringrift" + flags + "backup -n a demo",
		"`kubectl delete pvc x && kubectl delete pod y`":       "`kubectl" + flags + "delete pvc x && kubectl" + flags + "delete pod y`",
		"stop Flux: flux suspend kustomization NAME":           "stop Flux: flux" + flags + "suspend kustomization NAME",
		"helm install ringrift helm/ringrift":                  "helm --kubeconfig '/my $1/config' --kube-context prod install ringrift helm/ringrift",
		"ringrift --url kube://a/demo work list":               "KUBECONFIG='/my $1/config' ringrift --url 'kube://a/demo?context=prod' work list",
		"the manifest of kubectl apply, which will revert it":  "",
		"cordoned by kubectl (bad GPU)":                        "",
		"Run kubectl ringrift --help for usage.":               "",
		"permissions, which helm upgrade gives the operator":   "",
		"on the machine, for example: ringrift run TYPE -- sh": "",
	} {
		if want == "" {
			want = advice
		}
		if got := prod.Apply(advice); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		if got := (Target{}).Apply(advice); got != advice {
			t.Errorf("without flags, got %s", got)
		}
	}
}

func TestJSONStaysValid(t *testing.T) {
	document := Target{"context": `a"b\`}.ApplyToJSON([]byte(`{"do": "say \"x\"\nkubectl get pods", "n": 1}`))
	var got struct{ Do string }
	if err := json.Unmarshal(document, &got); err != nil || got.Do != "say \"x\"\nkubectl --context 'a\"b\\' get pods" {
		t.Errorf("got %s, %v", document, err)
	}
}
