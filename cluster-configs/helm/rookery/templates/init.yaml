{{- /*
Empty nodes wait for the order to found a cluster. This is an ordinary job: "helm install --wait"
would run a post-install hook only after the nodes are ready.
*/}}
{{- if and .Release.IsInstall (not .Values.founded) (not .Values.restore) }}
{{- $labels := print (include "rookery.labels" .) "\napp.kubernetes.io/component: init" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-init
  labels: {{- $labels | nindent 4 }}
spec:
  template:
    metadata:
      {{- include "rookery.podLabels" (list . $labels) | nindent 6 }}
      {{- include "rookery.podAnnotations" . | nindent 6 }}
    spec:
      {{- include "rookery.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: init
          {{- include "rookery.container" . | nindent 10 }}
          {{- include "rookery.command" (list . "init.sh") | nindent 10 }}
          env:
            {{- include "rookery.environment" . | nindent 12 }}
          # A namespace with a quota refuses a pod without these.
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: "1", memory: 512Mi }
          volumeMounts: {{- include "rookery.mounts" . | nindent 12 }}
      volumes: {{- include "rookery.volumes" . | nindent 8 }}
{{- end }}
