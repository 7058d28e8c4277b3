{{/*
The trainer's container before the user's fields, as YAML. PyTorch looks up a user name and writes caches into the home folder, and
user 1654 has neither in a trainer's image. Variables that the user sets are left out, because Kubernetes refuses duplicates.
*/}}
{{- define "demofl.trainer" -}}
{{- $variables := dict "HOME" "/tmp" "USER" "demofl" }}
{{- range .Values.trainer.env }}{{ $_ := unset $variables .name }}{{ end }}
name: trainer
restartPolicy: Always
env:
  {{- range $name, $value := $variables }}
  - { name: {{ $name }}, value: {{ $value }} }
  {{- end }}
{{- if or .Values.gpus .Values.modelMegabytes }}
resources:
  {{- with .Values.gpus }}
  limits: { nvidia.com/gpu: {{ int . }} }
  {{- end }}
  {{- /* Weights, gradients, Adam's two moments, and four copies on their way to and from the node. A limit alone is also the request. */}}
  {{- if and .Values.modelMegabytes (not (dig "resources" "limits" "memory" "" .Values.trainer)) }}
  requests: { memory: {{ add 1024 (mul 8 .Values.modelMegabytes) }}Mi }
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if the trainer needs the chart's /dev/shm. A container's own has 64 MB, which loader workers and NCCL exhaust. */}}
{{- define "demofl.needsSharedMemory" -}}
{{- $needs := not (empty .Values.trainer) }}
{{- range .Values.trainer.volumeMounts }}
  {{- if eq (clean .mountPath) "/dev/shm" }}{{ $needs = false }}{{ end }}
{{- end }}
{{- if $needs }}yes{{ end }}
{{- end }}
