{{- /*
The new image checks the new values. But its clusterctl may be unable to ask the nodes that still
run, so the image of the pod that restarts last does that. "lookup" finds no pod under "helm template".
*/}}
{{- $running := .Values.image }}
{{- range dig "spec" "containers" list (lookup "v1" "Pod" .Release.Namespace (print .Release.Name "-0")) }}
{{- if eq .name "node" }}{{ $running = .image }}{{ end }}
{{- end }}
{{- $hooks := dict
  "check" (dict "events" "pre-install,pre-upgrade" "weight" 0 "image" .Values.image "scripts" (list "check-values.sh"))
  "upgrade" (dict "events" "pre-upgrade" "weight" 1 "image" $running "scripts" (list "before-change.sh"))
  "rollback" (dict "events" "pre-rollback" "weight" 0 "image" .Values.image "scripts" (list "check-values.sh" "before-change.sh")) }}
{{- range $change, $hook := $hooks }}
{{- with $ }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-{{ $change }}
  labels: {{- include "rookery.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook.events }}
    helm.sh/hook-weight: {{ quote $hook.weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- include "rookery.podLabels" (list . (include "rookery.labels" .)) | nindent 6 }}
      {{- include "rookery.podAnnotations" . | nindent 6 }}
    spec:
      {{- include "rookery.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "rookery.container" (dict "Values" (dict "image" $hook.image)) | nindent 10 }}
          {{- include "rookery.command" (prepend $hook.scripts .) | nindent 10 }}
          env:
            {{- include "rookery.environment" . | nindent 12 }}
            {{- include "rookery.variables" (dict
              "CHANGE" $change "NODES" (int .Values.nodes) "WAIT_SECONDS" (int .Values.waitSeconds)
              "SECRET" .Values.secret "RESTORE" .Values.restore "TO" .Values.backup.to
              "ALLOW_ZONE_LOSS" (.Values.allowZoneLoss | default false)
              "CLUSTER_DOMAIN" .Values.clusterDomain) | indent 12 }}
            {{- include "rookery.bucketVariables" . | indent 12 }}
          # A namespace with a quota refuses a pod without these.
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: "1", memory: 512Mi }
          volumeMounts: {{- include "rookery.mounts" . | nindent 12 }}
      volumes: {{- include "rookery.volumes" . | nindent 8 }}
{{- end }}
{{- end }}
