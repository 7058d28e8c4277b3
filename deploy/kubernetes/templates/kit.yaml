{{- include "demofl.checks" . -}}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-kit }
data:
  config.yaml: {{ include "demofl.config" . | toJson }}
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
