package cluster

import (
	"fmt"
	"strings"
	"time"
)

// PatchCommand returns a command that merges this JSON into the spec, under a manager that Flux leaves alone.
func (r *Resource) PatchCommand(spec string) string {
	return fmt.Sprintf(`kubectl patch rrc %s -n %s --field-manager=on-call --type=merge -p '{"spec":%s}'`, r.Name, r.Namespace, spec)
}

// Command returns a command of the plugin for this cluster. It names the namespace, because another one may have a
// cluster of the same name.
func (r *Resource) Command(verb string, more ...string) string {
	return strings.Join(append([]string{"kubectl ringrift", verb, "-n", r.Namespace, r.Name}, more...), " ")
}

// WhyCommand returns the command that explains a member of this cluster.
func (r *Resource) WhyCommand(member string) string {
	return "kubectl ringrift why -n " + r.Namespace + " " + member
}

// BackupCommand returns a command that saves the state. The file's name has the time, so it replaces no earlier backup.
func (r *Resource) BackupCommand(now time.Time) string {
	return r.Command("backup", "-f", r.Name+"-"+now.UTC().Format("20060102-150405")+".gz")
}
