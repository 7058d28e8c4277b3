{{- if .Values.backup.claim }}
{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $base := (include "demofl.base" . | fromYaml).spec.template.spec }}
{{- $main := mergeOverwrite (first $base.containers) .Values.container }}
{{- $pod := mergeOverwrite $base .Values.pod -}}
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ .Release.Name }}-backup }
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          {{- omit $pod "affinity" "containers" "initContainers" "volumes" | toYaml | nindent 10 }}
          restartPolicy: Never
          # Only pods on the server's machine can mount its volume.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {{ include "demofl.labels" . }}
          containers:
            - name: backup
              image: {{ quote $kit.image }}
              args: [backup, create, /var/lib/demofl/{{ .Values.folder }}, /backups, --keep={{ .Values.backup.keep }}]
              {{- pick $main "imagePullPolicy" "resources" "securityContext" "terminationMessagePolicy" | toYaml | nindent 14 }}
              volumeMounts:
                - { name: demofl-state, mountPath: /var/lib/demofl, readOnly: true }
                - { name: backups, mountPath: /backups }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: demofl-state, persistentVolumeClaim: { claimName: demofl-state-{{ .Release.Name }}-0 } }
            - { name: backups, persistentVolumeClaim: { claimName: {{ quote .Values.backup.claim }} } }
            - { name: tmp, emptyDir: {} }
{{- end }}
