{{/* The main container's arguments. They replace the configuration's paths and ports with the pod's. */}}
{{- define "demofl.arguments" -}}
{{- $kit := include "demofl.kit" . | fromYaml }}
- {{ $kit.role }}
- --config=/etc/demofl/config.yaml
- --roster=/etc/demofl/roster.txt
- --json
{{- if eq $kit.role "server" }}
- --folder=/var/lib/demofl/{{ .Values.folder }}
- --listen={{ eq (toString $kit.config.listen) "::" | ternary "::0" "0.0.0.0" }}
- --port=7070
- --http-port=8080
- --http-trusted
- --vector-memory-mb={{ get $kit.config "vector-memory-mb" | default 256 }}
- --key=/run/demofl-keys/{{ $kit.name }}.key
- --tls-key=/run/demofl-keys/{{ $kit.name }}-tls.key
- --tls-cert=/etc/demofl/tls.crt
  {{- if $kit.config.cluster }}
- --cluster=/etc/demofl/roster.txt
- --cluster-port=7071
  {{- end }}
{{- else }}
- --keys=/var/lib/demofl
- --state=/var/lib/demofl
- --tls-ca=/etc/demofl/ca.crt
- --metrics-port=0.0.0.0:9464
  {{- if .Values.policy }}
- --policy=/etc/demofl/policy.yaml
  {{- end }}
  {{- range $key, $source := pick $kit.config "data" "trainer" }}
- {{ printf "--%s=%s" $key (include "demofl.source" (list $source $.Values)) | quote }}
  {{- end }}
  {{- if and $kit.config.dataset (not (kindIs "map" $kit.config.dataset)) }}
    {{- fail "The chart needs `dataset` in node.yaml as a mapping. Write dataset: {NAME: DATA}." }}
  {{- end }}
  {{- range $name, $source := $kit.config.dataset }}
- {{ printf "--dataset=%s=%s" $name (include "demofl.source" (list $source $.Values)) | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
The configuration file with the arguments' values, so that `demofl doctor` and the owner's commands find the pod's files.
The other lines stay as they are, because Helm reads YAML less strictly than DemoFl.
*/}}
{{- define "demofl.config" -}}
{{- $options := dict }}
{{- range include "demofl.arguments" . | fromYamlArray }}
  {{- $option := splitn "=" 2 (trimPrefix "--" .) }}
  {{- if eq $option._0 "dataset" }}
    {{- $_ := set $options "dataset" (append ($options.dataset | default list) $option._1) }}
  {{- else if and $option._1 (ne $option._0 "config") }}
    {{- $_ := set $options $option._0 $option._1 }}
  {{- end }}
{{- end }}
{{- $entries := printf `(?m)^(%s) *:.*\n(([ #\r].*)?\n)*` (keys $options | join "|") }}
{{- $others := regexReplaceAll $entries (print .Values.config "\n") "" }}
{{- range $key, $_ := fromYaml $others }}
  {{- if hasKey $options $key }}
    {{- fail (printf "The chart cannot replace `%s` in config. Begin a line with each key, without quotes or indentation." $key) }}
  {{- end }}
{{- end }}
{{- with .Values.runtimes }}{{ $_ := set $options "runtimes" . }}{{ end }}
{{- $others }}{{ toYaml $options }}
{{ end }}

{{/* The volumes of a kit's pod, and each container's mounts. The alert DemoflPodPending knows the pod by the name demofl-state. */}}
{{- define "demofl.storage" -}}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $isServer := eq $kit.role "server" }}
volumes:
  - { name: kit, configMap: { name: {{ .Release.Name }}-kit } }
  - { name: secret, secret: { secretName: {{ quote $kit.secret }} } }
  {{- if $isServer }}
  - { name: keys, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
  {{- end }}
  {{- with .Values.backup.claim }}
  - { name: backups, persistentVolumeClaim: { claimName: {{ quote . }} } }
  {{- end }}
  {{- with deepCopy .Values.data }}
    {{- /* Kubernetes would change the group of every file on a writable claim. */}}
    {{- with .persistentVolumeClaim }}{{ $_ := set . "readOnly" true }}{{ end }}
  - {{ set . "name" "data" | toJson }}
  {{- end }}
  {{- if .Values.trainer }}
  - { name: trainer, emptyDir: {} }
  - { name: trainer-tmp, emptyDir: {} }
  {{- end }}
  {{- if include "demofl.needsSharedMemory" . }}
  - { name: demofl-shm, emptyDir: { medium: Memory } }
  {{- end }}
  {{- /* Kubernetes's own mount would give the token to the trainer too. */}}
  {{- if include "demofl.startsPods" . }}
  - name: demofl-account
    projected:
      sources:
        - serviceAccountToken: { path: token }
        - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
        - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
  {{- end }}
keys:
  - { name: secret, mountPath: /run/secrets/demofl, readOnly: true }
  - { name: {{ $isServer | ternary "keys" "demofl-state" }}, mountPath: /run/demofl-keys }
main:
  - { name: demofl-state, mountPath: /var/lib/demofl }
  - { name: tmp, mountPath: /tmp }
  - { name: kit, mountPath: /etc/demofl, readOnly: true }
  {{- if $isServer }}
  - { name: keys, mountPath: /run/demofl-keys, readOnly: true }
  {{- end }}
  {{- if .Values.backup.claim }}
  - { name: backups, mountPath: /backups }
  {{- end }}
  {{- if .Values.data }}
  - { name: data, mountPath: /data, readOnly: true }
  {{- end }}
  {{- if .Values.trainer }}
  - { name: trainer, mountPath: /run/trainer }
  {{- end }}
  {{- if include "demofl.startsPods" . }}
  - { name: demofl-account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
  {{- end }}
trainer:
  - { name: trainer, mountPath: /run/trainer }
  - { name: trainer-tmp, mountPath: /tmp }
  {{- if include "demofl.needsSharedMemory" . }}
  - { name: demofl-shm, mountPath: /dev/shm }
  {{- end }}
  {{- if .Values.data }}
  - { name: data, mountPath: /data, readOnly: true }
  {{- end }}
{{- end }}

{{/* Merges the user's fields into a pod or container. Takes both. The user's lists add to the chart's. */}}
{{- define "demofl.merge" -}}
{{- $target := first . }}
{{- range $key, $value := last . }}
  {{- if kindIs "slice" $value }}
    {{- $value = concat (get $target $key | default list) $value }}
  {{- end }}
  {{- $_ := mergeOverwrite $target (dict $key $value) }}
{{- end }}
{{- end }}

{{/* Servers that share a Kubernetes cluster prefer separate machines. */}}
{{- define "demofl.spread" -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        namespaceSelector: {}
        labelSelector:
          matchLabels: { app.kubernetes.io/name: demofl-server }
{{- end }}
