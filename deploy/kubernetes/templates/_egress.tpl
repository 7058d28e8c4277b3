{{/* The addresses of the pod's proxy and Collectors by their settings, as YAML. One from a Secret is given as a variable reference. */}}
{{- define "demofl.destinations" -}}
{{- $given := dict "proxy" (include "demofl.kit" . | fromYaml).config.proxy }}
{{- range concat (.Values.env | default list) (.Values.container.env | default list) }}
  {{- $_ := set $given .name (dig "value" "$(UNKNOWN)" .) }}
{{- end }}
{{- range list "proxy" "https_proxy" "HTTPS_PROXY" "all_proxy" "ALL_PROXY" }}
  {{- if get $given . }}
{{ . }}: {{ get $given . | quote }}
    {{- break }}
  {{- end }}
{{- end }}
{{- range $name, $address := $given }}
  {{- $mayUseProxy := and (or $given.https_proxy $given.HTTPS_PROXY) (hasPrefix "https:" (toString $address)) }}
  {{- if and $address (not $mayUseProxy) (regexMatch "^OTEL_EXPORTER_OTLP_(METRICS_|TRACES_)?ENDPOINT$" $name) }}
{{ $name }}: {{ quote $address }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if an egress rule may allow a TCP port. Takes the rules and the port, or 0 if that is unknown. A named port may be any. */}}
{{- define "demofl.allows" -}}
{{- $port := last . }}
{{- range first . }}
  {{- range .ports | default (list dict) }}
    {{- $inRange := and (ge $port (int .port)) (le $port (int (.endPort | default .port))) }}
    {{- if and (eq (.protocol | default "TCP") "TCP") (or $inRange (not $port) (not (int .port))) }}yes{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Refuses a proxy or Collector whose port no rule allows. An address can hold a password, so the message has only its port. */}}
{{- define "demofl.checkEgress" -}}
{{- $rules := .Values.network.egress | default list }}
{{- range $setting, $address := include "demofl.destinations" . | fromYaml }}
  {{- $host := regexReplaceAll `^(\w+://)?(.*@)?([^/]*).*` $address "${3}" }}
  {{- $usual := hasPrefix "https:" $address | ternary 443 (hasPrefix "socks" $address | ternary 1080 80) }}
  {{- $port := regexFind ":[0-9]+$" $host | trimPrefix ":" | default (hasSuffix ")" $host | ternary 0 $usual) | int }}
  {{- $staysInPod := regexMatch `^(none|localhost|127\.[0-9.]+|\[::1\])(:|$)` $host }}
  {{- if not (or $staysInPod (include "demofl.allows" (list $rules $port))) }}
    {{- $cause := printf "network.egress would block the proxy or the Collector that %s names." $setting }}
    {{- $fix := printf "Add a rule with ports: [{port: %v}]. For a Service, also list its targetPort." ($port | default "PORT") }}
    {{- fail (print $cause " " $fix) }}
  {{- end }}
{{- end }}
{{- end }}
