{{/*
The operator's resources. Values that lower only the memory limit keep the former default request of 128Mi, because
Kubernetes refuses a request above the limit.
*/}}
{{- define "ringrift.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $request := get ($resources.requests | default dict) "memory" | toString -}}
{{- $limit := get ($resources.limits | default dict) "memory" | toString -}}
{{- $unit := regexFind "[A-Za-z]*$" $limit -}}
{{- $factor := get (dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824) $unit -}}
{{- $mebibytes := divf (mulf (trimSuffix $unit $limit | float64) (float64 $factor)) 1048576 -}}
{{- if and (eq $request "192Mi") (gt $mebibytes 0.0) (lt $mebibytes 192.0) -}}
{{- $_ := set $resources.requests "memory" "128Mi" -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}
