{{/* The main container's resources and its claim for `modelMegabytes`, as YAML, by "Large models" in docs/operate/server.md. */}}
{{- define "demofl.sizes" -}}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $model := .Values.modelMegabytes }}
{{- $uploads := get $kit.config "vector-memory-mb" | default 0 }}
{{- $members := len (regexFindAll `(?m)^[^#\s]` .Values.roster -1) }}
container:
  requests:
    memory: {{ add 512 $uploads (mul 2 $model) }}Mi
    ephemeral-storage: {{ mul (empty $kit.config.cluster | ternary 4 8) $model }}Mi
  {{- /* .NET keeps its heap below 75 % of the limit. The rest is for a server optimiser's two moments, or for compression. */}}
  limits:
    memory: {{ add 1024 $uploads (mul (eq $kit.role "server" | ternary 6 4) $model) }}Mi
claim:
  requests:
    {{- if eq $kit.role "server" }}
    storage: {{ add 5120 (mul (add 6 $members) $model) }}Mi
    {{- else }}
    storage: {{ add 1024 (mul 2 $model) }}Mi
    {{- end }}
{{- end }}
