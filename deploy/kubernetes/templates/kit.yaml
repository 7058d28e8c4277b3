{{- $kit := include "demofl.kit" . | fromYaml }}
{{- if not (contains "BEGIN CERTIFICATE" .Values.ca) }}
  {{- fail "The CA certificate is missing. Add --set-file ca=ca.crt." }}
{{- end }}
{{- if contains "PRIVATE KEY" (list .Values.ca .Values.certificate .Values.files | toJson) }}
  {{- fail "A file holds a private key, which a ConfigMap would expose. Put it into a Secret." }}
{{- end }}
{{- if and $kit.config.policy (not .Values.policy) }}
  {{- fail "node.yaml names a policy. Add --set-file policy=policy.yaml." }}
{{- end }}
{{- if eq $kit.role "server" }}
  {{- if not (contains "BEGIN CERTIFICATE" .Values.certificate) }}
    {{- fail (printf "The server's certificate is missing. Add --set-file certificate=%s-tls.crt." $kit.name) }}
  {{- end }}
  {{- if or .Values.trainer .Values.policy }}
    {{- fail "A server has no trainer or policy. Remove that value." }}
  {{- end }}
{{- else if or .Values.backup.claim .Values.certificate }}
  {{- fail "Only a server has a certificate or scheduled backups. Remove that value, and back up a node by snapshots of its volume." }}
{{- else if and .Values.trainer (not $kit.config.trainer) (not (contains "trainer:" (list $kit.config.data $kit.config.dataset | toJson))) }}
  {{- fail "node.yaml does not use the trainer. Replace its line `data` with `trainer: unix:trainer.sock`." }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-kit }
data:
  config.yaml: {{ toJson .Values.config }}
  roster.txt: {{ toJson .Values.roster }}
  ca.crt: {{ toJson .Values.ca }}
  {{- with .Values.policy }}
  policy.yaml: {{ toJson . }}
  {{- end }}
  {{- with .Values.certificate }}
  tls.crt: {{ toJson . }}
  {{- end }}
  {{- range $name, $text := .Values.files }}
  {{ quote $name }}: {{ toJson $text }}
  {{- end }}
