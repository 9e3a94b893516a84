{{- /*
Jobs fill the volumes, under the names that the StatefulSet will look for. Its own pods cannot: no
node may start before all have their files, and a rolling update would start only one.
*/}}
{{- if .Values.restore }}
{{- $labels := print (include "rookery.labels" .) "\napp.kubernetes.io/component: restore" }}
{{- range $ordinal := until (int .Values.initialNodes) }}
{{- with $ }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ .Release.Name }}-{{ $ordinal }}
  labels: {{- include "rookery.nodeLabels" . | nindent 4 }}
  # The claim must stay when the value is unset.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
spec: {{- include "rookery.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A job cannot change, so each attempt has new ones.
  name: {{ .Release.Name }}-restore-{{ .Release.Revision }}-{{ $ordinal }}
  labels: {{- $labels | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- include "rookery.podLabels" (list . $labels) | nindent 6 }}
      {{- include "rookery.podAnnotations" . | nindent 6 }}
    spec:
      {{- include "rookery.bucketPod" . | nindent 6 }}
      {{- /* A volume may be bound to the worker or the zone of its first pod. */}}
      {{- include "rookery.spread" (list . $labels) | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: restore
          {{- include "rookery.container" . | nindent 10 }}
          {{- include "rookery.command" (list . "restore.sh") | nindent 10 }}
          {{- include "rookery.bucketEnvironment" . | nindent 10 }}
            {{- include "rookery.variables" (dict "RESTORE" .Values.restore "ORDINAL" $ordinal
              "ROOKERY_RESTORE_FILES" (.Values.restoreFiles | default "")) | indent 12 }}
          resources: {{ .Values.resources | default dict | toJson }}
          volumeMounts:
            {{- include "rookery.mounts" . | nindent 12 }}
            - { name: data, mountPath: /var/lib/rookery }
            {{- include "rookery.bucketMounts" . | nindent 12 }}
      volumes:
        {{- include "rookery.volumes" . | nindent 8 }}
        {{- include "rookery.bucketVolumes" . | nindent 8 }}
        - name: data
          persistentVolumeClaim: { claimName: data-{{ .Release.Name }}-{{ $ordinal }} }
{{- end }}
{{- end }}
{{- end }}
