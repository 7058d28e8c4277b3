{{/* The site's runtimes by their names, as YAML. They are in the value `runtimes` or in node.yaml. */}}
{{- define "demofl.runtimes" -}}
{{- $listed := (include "demofl.kit" . | fromYaml).config.runtimes }}
{{- if and $listed .Values.runtimes }}
  {{- fail "Both node.yaml and the chart's values have `runtimes`. Leave one of them out." }}
{{- end }}
{{- $runtimes := .Values.runtimes | default $listed | default dict }}
{{- if not (kindIs "map" $runtimes) }}
  {{- fail "The chart needs `runtimes` as a mapping. Write runtimes: {NAME: {KEY: VALUE}}." }}
{{- end }}
{{- range $name, $runtime := $runtimes }}
  {{- if not (kindIs "map" $runtime) }}
    {{- fail (printf "runtimes.%s is no mapping. Write runtimes: {NAME: {KEY: VALUE}}." $name) }}
  {{- end }}
{{- end }}
{{- toYaml $runtimes }}
{{- end }}

{{/* Not empty if a runtime, which is the argument, runs its code in pods. */}}
{{- define "demofl.isInPods" -}}
{{- if or .kubernetes (eq (toString .engine) "kubernetes") }}yes{{ end }}
{{- end }}

{{/* Not empty if the node starts pods. Only then does it get a token and a role. */}}
{{- define "demofl.startsPods" -}}
{{- range include "demofl.runtimes" . | fromYaml }}{{ include "demofl.isInPods" . }}{{ end }}
{{- end }}

{{/* The labels that the node gives a job's pod. */}}
{{- define "demofl.codeLabels" -}}
{ app.kubernetes.io/name: demofl-code, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end }}

{{/* Not empty if node.yaml asks for a sandbox in the node's own pod, where it cannot start without further rights. */}}
{{- define "demofl.lacksSandbox" -}}
{{- $config := (include "demofl.kit" . | fromYaml).config }}
{{- $takesCode := pick $config "code-python" "code-rscript" }}
{{- if and $takesCode (ne (toString $config.sandbox) "none") (not .Values.container.securityContext) }}yes{{ end }}
{{- end }}

{{/* Refuses a path of the node's container that lies on no volume claim. Takes the path, its name in a message, and the values. */}}
{{- define "demofl.requireClaim" -}}
{{- $path := print (clean (first .)) "/" }}
{{- $values := last . }}
{{- $isClaimed := and $values.data.persistentVolumeClaim (hasPrefix "/data/" $path) }}
{{- range $mount := $values.container.volumeMounts }}
  {{- range $values.pod.volumes }}
    {{- if and .persistentVolumeClaim (eq .name $mount.name) (hasPrefix (print (clean $mount.mountPath) "/") $path) }}
      {{- $isClaimed = true }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if not $isClaimed }}
  {{- $remedy := "Put it under /data, and set data.persistentVolumeClaim.claimName." }}
  {{- fail (printf "%s %s lies on no volume claim, so a job's pod cannot mount it. %s" (index . 1) (first .) $remedy) }}
{{- end }}
{{- end }}

{{/* Refuses runtimes that cannot work in a pod. */}}
{{- define "demofl.checkRuntimes" -}}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $runtimes := include "demofl.runtimes" . | fromYaml }}
{{- $startsPods := include "demofl.startsPods" . }}
{{- if and $runtimes (not (pick $kit.config "data" "dataset")) }}
  {{- fail "Only a site with data runs a job's code. Remove `runtimes`." }}
{{- end }}
{{- if and $runtimes.default (pick $kit.config "code-python" "code-rscript") }}
  {{- fail "runtimes.default and node.yaml both describe the default runtime. Remove code-python and code-rscript from node.yaml." }}
{{- end }}
{{- if and $startsPods (pick .Values.pod "hostNetwork" "hostname" "setHostnameAsFQDN" "serviceAccountName") }}
  {{- fail "A node that starts pods needs the chart's network, host name and service account. Remove that field from the value `pod`." }}
{{- end }}
{{- if and .Values.network.apiServer (not $startsPods) }}
  {{- fail "Only a node that starts pods reaches the API server. Add a runtime with `engine: kubernetes`, or remove network.apiServer." }}
{{- end }}
{{- $hasOnlyPods := and $startsPods (not (pick $kit.config "code-python" "code-rscript")) }}
{{- range $name, $runtime := $runtimes }}
  {{- $hasOnlyPods = and $hasOnlyPods (include "demofl.isInPods" $runtime) }}
  {{- if not (or $runtime.python $runtime.rscript) }}
    {{- fail (printf "runtimes.%s has no interpreter. Set its python or its rscript." $name) }}
  {{- else if include "demofl.isInPods" $runtime }}
    {{- if not (regexMatch "^[^-].*@sha256:[0-9a-f]{64}$" (toString $runtime.image)) }}
      {{- fail (printf "runtimes.%s.image is not pinned by its digest. Write it as NAME@sha256:DIGEST." $name) }}
    {{- end }}
    {{- range $key, $_ := pick $runtime "devices" "sandbox" "slurm" }}
      {{- fail (printf "runtimes.%s.%s does not apply to a pod. Leave it out." $name $key) }}
    {{- end }}
    {{- range kindIs "slice" $runtime.folders | ternary $runtime.folders (compact (list $runtime.folders)) }}
      {{- include "demofl.requireClaim" (list (toString .) (printf "In runtimes.%s.folders," $name) $.Values) }}
    {{- end }}
  {{- else if and (ne (toString $runtime.sandbox) "none") (not $.Values.container.securityContext) }}
    {{- fail (printf "runtimes.%s cannot start in a restricted pod. Give it an image and `engine: kubernetes`." $name) }}
  {{- end }}
{{- end }}
{{- if $hasOnlyPods }}
  {{- range include "demofl.arguments" . | fromYamlArray }}
    {{- with regexFind "^--(data|dataset=[^=]*)=code:.*" . }}
      {{- include "demofl.requireClaim" (list (regexReplaceAll "^.*?=code:" . "") "The dataset" $.Values) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
