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
    - { name: grpc, port: {{ $own.grpc }}, targetPort: grpc }
    {{- if $kit.config.cluster }}
    - { name: servers, port: {{ $own.peer }}, targetPort: servers }
    {{- end }}
{{- end }}
