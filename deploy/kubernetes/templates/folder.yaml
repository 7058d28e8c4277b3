{{- if eq (include "demofl.kit" . | fromYaml).role "server" -}}
# Like the volume, this outlasts the release, so that a reinstalled server does not return to its folder from before a restore.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-folder
  annotations: { helm.sh/resource-policy: keep }
data: { folder: {{ quote .Values.folder }} }
{{- end }}
