{{/*
The trainer's container before the user's fields, as YAML. PyTorch looks up a user name, which user 1654 lacks in a trainer's image.
The user's own USER replaces this one, because Kubernetes refuses duplicates. HOME stays the image's, which may have weights there.
*/}}
{{- define "demofl.trainer" -}}
{{- $variables := dict "USER" "demofl" }}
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
