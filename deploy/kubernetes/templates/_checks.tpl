{{/* Refuses values that would expose a secret, be ignored, or give a pod that cannot work. */}}
{{- define "demofl.checks" -}}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- if not (contains "BEGIN CERTIFICATE" .Values.ca) }}
  {{- fail "The CA certificate is missing. Add --set-file ca=ca.crt." }}
{{- end }}
{{- if contains "PRIVATE KEY" (toJson .Values) }}
  {{- fail "A file holds a private key, which a ConfigMap would expose. Put it into a Secret." }}
{{- end }}
{{- if $kit.config.token }}
  {{- fail "A ConfigMap would expose the token in node.yaml. Set TOKEN in `env` from a Secret, and --token=$(TOKEN) in container.args." }}
{{- end }}
{{- if contains "@" (toString $kit.config.proxy) }}
  {{- fail "A ConfigMap would expose the proxy's password in node.yaml. Set HTTPS_PROXY in `env` from a Secret instead." }}
{{- end }}
{{- if and $kit.config.policy (not .Values.policy) }}
  {{- fail "node.yaml names a policy. Add --set-file policy=policy.yaml." }}
{{- end }}
{{- if eq $kit.role "server" }}
  {{- if or (not (contains "BEGIN CERTIFICATE" .Values.certificate)) (eq .Values.certificate .Values.ca) }}
    {{- fail (printf "The server's certificate is missing. Add --set-file certificate=%s-tls.crt." $kit.name) }}
  {{- end }}
  {{- if or .Values.trainer .Values.policy }}
    {{- fail "A server has no trainer or policy. Remove that value." }}
  {{- end }}
{{- else if or .Values.backup.claim .Values.certificate .Values.folder }}
  {{- fail "Only a server has a certificate, a folder or backups. Remove that value, and back up a node by snapshots of its volume." }}
{{- else if and .Values.trainer (not $kit.config.trainer) (not (contains "trainer:" (list $kit.config.data $kit.config.dataset | toJson))) }}
  {{- fail "node.yaml does not use the trainer. Replace its line `data` with `trainer: unix:trainer.sock`." }}
{{- else if and .Values.data (not (pick $kit.config "data" "dataset" "trainer")) }}
  {{- fail "node.yaml does not use the data volume. Add a line such as `data: data.csv`, or remove the value `data`." }}
{{- end }}
{{- if and .Values.gpus (not .Values.trainer) }}
  {{- fail "Only a trainer uses GPUs. Set trainer.image, or remove the value `gpus`." }}
{{- end }}
{{- if and .Values.folder (not (regexMatch `^\w[\w.-]*(/\w[\w.-]*)*/?$` .Values.folder)) }}
  {{- fail "folder must be a path below /var/lib/demofl, without that prefix. Write it as in --set folder=runs/restored." }}
{{- end }}
{{- range $name, $server := $kit.servers }}
  {{- if and (regexMatch `^(localhost|127\.[0-9.]+|::1)$` $server.host) (not $kit.config.server) }}
    {{- fail (printf "The roster has %s at %s, which no other pod can reach. Issue kits with its DNS name as `host`." $name $server.host) }}
  {{- end }}
{{- end }}
{{- range $name, $_ := pick .Values.files "config.yaml" "roster.txt" "ca.crt" "policy.yaml" "tls.crt" }}
  {{- fail (printf "files has %s, which would replace the kit's file. Give it another name." $name) }}
{{- end }}
{{- range $key, $path := pick $kit.config "federation-key" "tls-client-ca" "page-tls-cert" }}
  {{- if not (or (isAbs $path) (eq (clean $path) "ca.crt") (hasKey $.Values.files (clean $path))) }}
    {{- fail (printf "The pod lacks %s, which `%s` names. Add it to the value `files`." $path $key) }}
  {{- end }}
{{- end }}
{{- range $key, $path := pick $kit.config "tokens" "admin-token-file" "page-tls-key" "on-request" }}
  {{- if not (isAbs $path) }}
    {{- fail (printf "The pod lacks %s, which `%s` names. Remove that line, or give an absolute path in the pod." $path $key) }}
  {{- end }}
{{- end }}
{{- end }}
