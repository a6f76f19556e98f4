// Package support packs what somebody who helps needs to see, and leaves out what nobody may: Secrets are not asked for at all, of a user's own containers
// only their outline is kept, and what looks like a secret anywhere else is taken out of the text.
package support

import (
	"maps"
	"regexp"
	"strings"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

const removed = "(removed)"

// kept are the fields of a user's container that say how it runs, and not what.
var kept = map[string]bool{
	"name": true, "image": true, "imagePullPolicy": true, "resources": true, "ports": true, "volumeMounts": true, "restartPolicy": true,
}

// sources are the fields of a volume that name something; anything else may be a parameter of a driver.
var sources = map[string]bool{"name": true, "claimName": true, "secretName": true, "sizeLimit": true, "medium": true}

// Outline removes from an object of the API server what does not concern RingRift and may be private.
func Outline(object map[string]any) map[string]any {
	return outline(object).(map[string]any)
}

func outline(value any) any {
	switch value := value.(type) {
	case map[string]any:
		result := make(map[string]any, len(value))
		for key, inner := range value {
			switch key {
			case "managedFields":
			case "secretData", "hooks":
				// The first is the whole spec. A hook's URL is often its own credential.
				result[key] = removed
			case "annotations":
				result[key] = annotations(inner)
			case "containers", "initContainers", "ephemeralContainers":
				result[key] = each(inner, container)
			case "volumes":
				result[key] = each(inner, volume)
			case "terminated", "waiting":
				result[key] = termination(inner)
			default:
				result[key] = outline(inner)
			}
		}
		return result
	case []any:
		return each(value, outline)
	default:
		return value
	}
}

func each(list any, with func(any) any) any {
	items, ok := list.([]any)
	if !ok {
		return removed
	}
	result := make([]any, 0, len(items))
	for _, item := range items {
		result = append(result, with(item))
	}
	return result
}

// annotations keeps the values of ours: others hold whole manifests, or credentials of sidecars.
func annotations(value any) any {
	all, _ := value.(map[string]any)
	result := map[string]any{}
	for key, text := range all {
		if strings.HasPrefix(key, cluster.Group+"/") {
			result[key] = text
		} else {
			result[key] = removed
		}
	}
	return result
}

func container(value any) any {
	all, ok := value.(map[string]any)
	if !ok {
		return removed
	}
	if all["name"] == cluster.AgentContainer {
		return agent(all)
	}
	result := map[string]any{}
	for key, inner := range all {
		if kept[key] {
			result[key] = inner
		}
	}
	return result
}

// agent is the operator's own container, whose settings are what one wants to see. It gets secrets by files; somebody may have set one all the same.
func agent(all map[string]any) any {
	result := maps.Clone(all)
	if variables, there := all["env"]; there {
		result["env"] = each(variables, func(variable any) any {
			fields, _ := variable.(map[string]any)
			name, _ := fields["name"].(string)
			value, _ := fields["value"].(string)
			if _, set := fields["value"]; set && Scrub(name+"="+value) != name+"="+value {
				return map[string]any{"name": name, "value": removed}
			}
			return variable
		})
	}
	return result
}

func volume(value any) any {
	all, ok := value.(map[string]any)
	if !ok {
		return removed
	}
	result := map[string]any{}
	for key, source := range all {
		fields, isSource := source.(map[string]any)
		if !isSource {
			result[key] = source
			continue
		}
		names := map[string]any{}
		for field, inner := range fields {
			if _, deeper := inner.(map[string]any); !deeper && sources[field] {
				names[field] = inner
			}
		}
		result[key] = names
	}
	return result
}

// termination is without the message, which may quote a container's command or the last lines of its log.
func termination(value any) any {
	all, _ := value.(map[string]any)
	result := map[string]any{}
	for key, inner := range all {
		if key != "message" {
			result[key] = inner
		}
	}
	return result
}

var (
	privateKey = regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)`)
	credential = regexp.MustCompile(`(?i)\b(bearer|basic)\s+[\w.~+/=-]{8,}`)
	webToken   = regexp.MustCompile(`\beyJ[\w-]+\.[\w-]+\.[\w-]*`)
	userInURL  = regexp.MustCompile(`://[^/\s:@"']+:[^/\s@"']+@`)
	assigned   = regexp.MustCompile(`(?i)([\w.-]*(?:password|passwd|secret|token|api[_-]?key|private[_-]?key|credential)[\w.-]*)(["']?[ \t]*[:=][ \t]*["']?)([^\s"',;&}]+)`)
	// harmless names say where a secret is, or whether there is one.
	harmless = regexp.MustCompile(`(?i)(name|ref|file|path|dir|mode|policy|optional|automountserviceaccounttoken)$`)
)

// Scrub takes out of a text what looks like a secret.
func Scrub(words string) string {
	words = privateKey.ReplaceAllString(words, removed)
	words = credential.ReplaceAllString(words, "$1 "+removed)
	words = webToken.ReplaceAllString(words, removed)
	words = userInURL.ReplaceAllString(words, "://"+removed+"@")
	return assigned.ReplaceAllStringFunc(words, func(found string) string {
		parts := assigned.FindStringSubmatch(found)
		if harmless.MatchString(parts[1]) {
			return found
		}
		return parts[1] + parts[2] + removed
	})
}
