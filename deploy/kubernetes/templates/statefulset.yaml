{{- /* The pod of base/, with the kit's arguments and volumes. */}}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $base := include "demofl.base" . | fromYaml }}
{{- $storage := include "demofl.storage" . | fromYaml }}
{{- $pod := $base.spec.template.spec }}

{{- $main := first $pod.containers }}
{{- $_ := set $main "image" $kit.image }}
{{- $_ = set $main "args" (include "demofl.arguments" . | fromYamlArray) }}
{{- $_ = set $main "env" .Values.env }}
{{- $_ = set $main "volumeMounts" $storage.main }}
{{- if $kit.config.cluster }}
  {{- $_ = set $main "ports" (append $main.ports (dict "name" "servers" "containerPort" 7071)) }}
  {{- $_ = set $pod "affinity" (include "demofl.spread" . | fromYaml) }}
{{- end }}
{{- if get $kit.config "http-tls" }}
  {{- range list $main.startupProbe $main.livenessProbe $main.readinessProbe }}
    {{- $_ = set .httpGet "scheme" "HTTPS" }}
  {{- end }}
{{- end }}
{{- if .Values.modelMegabytes }}
  {{- $sizes := include "demofl.sizes" . | fromYaml }}
  {{- $_ = mergeOverwrite $main.resources $sizes.container }}
  {{- $_ = mergeOverwrite (first $base.spec.volumeClaimTemplates).spec.resources $sizes.claim }}
{{- end }}
{{- /* The node answers its probes once its trainer has loaded, for which it gets an hour. */}}
{{- if .Values.trainer }}
  {{- $_ = set $main.startupProbe "failureThreshold" 720 }}
{{- end }}
{{- include "demofl.merge" (list $main .Values.container) }}

{{- /* Kubernetes mounts a Secret readable for a group, and DemoFl refuses such a key. */}}
{{- $keys := pick $main "image" "imagePullPolicy" "resources" "securityContext" "terminationMessagePolicy" }}
{{- $_ = set $keys "name" "keys" }}
{{- $_ = set $keys "args" (list "keys" "install" "--from=/run/secrets/demofl" (print "--name=" $kit.name) "--out=/run/demofl-keys") }}
{{- $_ = set $keys "volumeMounts" $storage.keys }}
{{- $first := list $keys }}

{{- /* As a sidecar, the trainer starts before the node and stops after it. It sees no keys. */}}
{{- with .Values.trainer }}
  {{- $trainer := include "demofl.trainer" $ | fromYaml }}
  {{- $_ = set $trainer "securityContext" (deepCopy $main.securityContext) }}
  {{- $_ = set $trainer "volumeMounts" $storage.trainer }}
  {{- include "demofl.merge" (list $trainer .) }}
  {{- $first = append $first $trainer }}
{{- end }}

{{- $_ = set $pod "volumes" (concat $pod.volumes $storage.volumes) }}
{{- $_ = set $pod "initContainers" $first }}
{{- if include "demofl.startsPods" . }}
  {{- $_ = set $pod "serviceAccountName" .Release.Name }}
{{- end }}
{{- include "demofl.merge" (list $pod .Values.pod) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ quote .Release.Name }} }
spec:
  # A kit is one identity.
  replicas: 1
  serviceName: {{ .Release.Name }}-metrics
  # The other policy never replaces a pod that is not ready, even with a corrected one.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "demofl.labels" . }}
  template:
    metadata:
      labels: {{ include "demofl.labels" . }}
      annotations:
        kubectl.kubernetes.io/default-container: {{ $main.name }}
        checksum/config: {{ list .Values.config .Values.ca .Values.files | toJson | sha256sum | quote }}
        {{- with .Values.runtimes }}
        checksum/runtimes: {{ toJson . | sha256sum | quote }}
        {{- end }}
    spec: {{- toYaml $pod | nindent 6 }}
  volumeClaimTemplates:
    - metadata: { name: demofl-state }
      spec: {{- mergeOverwrite (first $base.spec.volumeClaimTemplates).spec .Values.storage | toYaml | nindent 8 }}
