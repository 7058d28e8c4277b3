{{/* The participant that the kit's files describe, as YAML. The first call also gives a server's `folder` its default. */}}
{{- define "demofl.kit" -}}
{{- $config := .Values.config | required "The kit is missing. Add --set-file config=node.yaml, or config=server.yaml." | fromYaml }}
{{- if and $config.Error (contains "\n" .Values.config) }}
  {{- fail "config is not valid YAML. `demofl doctor --config FILE` names the line to correct." }}
{{- end }}
{{- if not (or $config.key $config.name) }}
  {{- fail "config is not a kit's server.yaml or node.yaml. Give the file with --set-file, not --set." }}
{{- end }}
{{- if not (hasPrefix "#: demofl-roster" .Values.roster) }}
  {{- fail "The signed roster is missing. Add --set-file roster=roster.txt." }}
{{- end }}
{{- if and $config.key (not .Values.folder) }}
  {{- $last := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-folder") }}
  {{- $_ := set .Values "folder" (dig "data" "folder" "runs/server" $last) }}
{{- end }}
config: {{ toJson $config }}
{{- if $config.key }}
role: server
name: {{ base $config.key | trimSuffix ".key" | quote }}
metrics: http
{{- else }}
role: node
name: {{ quote $config.name }}
metrics: metrics
{{- end }}
image: {{ .Values.container.image | default .Values.image | default (print "demofl:" .Chart.AppVersion) | quote }}
secret: {{ .Values.keysSecret | default (print .Release.Name "-keys") | quote }}
servers:
{{- range regexFindAll "(?m)^#: address .*$" .Values.roster -1 }}
  {{- $words := splitList " " (trim .) }}
  {{ index $words 2 | quote }}:
    host: {{ (urlParse (index $words 3)).hostname | quote }}
    grpc: {{ include "demofl.port" (index $words 3) }}
    {{- if gt (len $words) 4 }}
    peer: {{ include "demofl.port" (index $words 4) }}
    {{- end }}
{{- end }}
{{- end }}

{{/* The port of an https URL. */}}
{{- define "demofl.port" -}}
{{ regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" | default "443" }}
{{- end }}

{{/* The labels that select this release's pod. */}}
{{- define "demofl.labels" -}}
{ app.kubernetes.io/name: demofl-{{ (include "demofl.kit" . | fromYaml).role }}, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end }}

{{/* Not empty on OpenShift. */}}
{{- define "demofl.isOpenShift" -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}yes{{ end }}
{{- end }}

{{/* The role's StatefulSet in base/. OpenShift assigns a user and a group from the namespace's range, and refuses others. */}}
{{- define "demofl.base" -}}
{{- $role := (include "demofl.kit" . | fromYaml).role }}
{{- range regexSplit "(?m)^---" (.Files.Get (printf "base/%s.yaml" $role)) -1 }}
  {{- $object := fromYaml . }}
  {{- if eq $object.kind "StatefulSet" }}
    {{- if include "demofl.isOpenShift" $ }}
      {{- $pod := $object.spec.template.spec }}
      {{- $_ := set $pod "securityContext" (omit $pod.securityContext "runAsUser" "runAsGroup" "fsGroup") }}
    {{- end }}
    {{- toYaml $object }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A value of `data`, `dataset` or `trainer`, with its relative paths moved to the pod's volumes. Takes the value and the chart's values. */}}
{{- define "demofl.source" -}}
{{- $source := first . }}
{{- $values := last . }}
{{- if regexMatch "^(trainer|unix|http):" $source }}
  {{- if not $values.trainer.image }}
    {{- fail "node.yaml names a trainer, but the pod has none. Set trainer.image." }}
  {{- end }}
  {{- regexReplaceAll "unix:([^/])" $source "unix:/run/trainer/${1}" }}
{{- else if regexMatch "^generated(:|$)" $source }}
  {{- $source }}
{{- else }}
  {{- if not $values.data }}
    {{- fail "node.yaml names data, but the pod has no volume for it. Add --set data.persistentVolumeClaim.claimName=CLAIM." }}
  {{- end }}
  {{- $kind := regexFind "^[a-z0-9]+:" $source }}
  {{- $kind }}{{ regexReplaceAll "(^|,mapping=)([^/])" (trimPrefix $kind $source) "${1}/data/${2}" }}
{{- end }}
{{- end }}
