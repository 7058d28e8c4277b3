{{- $kit := include "demofl.kit" . | fromYaml }}
{{- if eq $kit.role "server" }}
{{- $own := get $kit.servers $kit.name | required "The roster has no address for this server. Give the files of one kit." -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{ include "demofl.labels" . }}
  # A cluster's server becomes ready only after the others have reached it.
  publishNotReadyAddresses: true
  ports:
    {{- range $name, $port := dict "grpc" $own.grpc "servers" (and $kit.config.cluster $own.peer) }}
    {{- if $port }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
      {{- if eq $.Values.service.type "NodePort" }}
      nodePort: {{ $port }}
      {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
