{{- $kit := include "demofl.kit" . | fromYaml -}}
# A separate Service keeps the metrics and the console off the load balancer.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-metrics
  labels: {{ include "demofl.labels" . }}
spec:
  clusterIP: None
  selector: {{ include "demofl.labels" . }}
  ports:
    - { name: {{ $kit.metrics }}, port: {{ eq $kit.role "server" | ternary 8080 9464 }}, targetPort: {{ $kit.metrics }} }
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{ include "demofl.labels" . }}
  endpoints:
    - port: {{ $kit.metrics }}
      path: /metrics
      interval: 15s
      {{- if get $kit.config "http-tls" }}
      scheme: https
      tlsConfig:
        serverName: {{ (get $kit.servers $kit.name).host | quote }}
        ca:
          configMap: { name: {{ .Release.Name }}-kit, key: ca.crt }
      {{- end }}
{{- end }}
