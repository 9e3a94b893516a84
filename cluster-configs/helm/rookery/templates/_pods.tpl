{{/*
"helm upgrade --reuse-values" keeps the defaults of the earlier chart. So the templates must work
without any value that the schema does not require.
*/}}

{{/* The chart's labels $labels and the operator's. Selectors cannot change, and use only the first. */}}
{{- define "rookery.podLabels" -}}
labels: {{ merge (index . 1 | fromYaml) ((index . 0).Values.podLabels | default dict) | toJson }}
{{- end }}

{{/* Jobs get them too: a job never ends if a service mesh gives it a sidecar. */}}
{{- define "rookery.podAnnotations" -}}
annotations: {{ .Values.podAnnotations | default dict | toJson }}
{{- end }}

{{/* What the specifications of all pods share. */}}
{{- define "rookery.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- $context := dict
  "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch"
  "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- $user := dict "runAsUser" 7081 "runAsGroup" 7081 "fsGroup" 7081 }}
{{- range $key, $value := .Values.podSecurityContext | default $user }}
{{- $_ := set $context $key $value }}
{{- end }}
securityContext: {{ toJson $context }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "serviceAccountName" }}
{{- with get $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The same for a pod that uses the bucket, which may have a service account of its own. */}}
{{- define "rookery.bucketPod" -}}
{{- $account := .Values.bucket.serviceAccountName | default .Values.serviceAccountName }}
{{- include "rookery.pod" (dict "Values" (set (deepCopy .Values) "serviceAccountName" $account)) }}
{{- end }}

{{/* Continues a list with the elements of a value. */}}
{{- define "rookery.elements" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* Keeps the pods with the labels $labels on different workers, and spreads them over zones. */}}
{{- define "rookery.spread" -}}
{{- $root := index . 0 }}
{{- $labels := index . 1 | fromYaml | toJson -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    # Workers without a zone would otherwise get no pod.
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: { matchLabels: {{ $labels }} }
{{- if not $root.Values.shareWorkers }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: { matchLabels: {{ $labels }} }
{{- end }}
{{- end }}

{{- define "rookery.container" -}}
image: {{ .Values.image | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/*
Files of the folder "scripts" as the text for "bash -c". Scripts and settings are part of the pod,
not of a ConfigMap: the hook runs before one would exist, and a pod keeps what it began with.
*/}}
{{- define "rookery.script" -}}
{{- $files := (index . 0).Files }}
{{- range prepend (rest .) "common.sh" }}{{ $files.Get (print "scripts/" .) }}{{ end }}
{{- end }}

{{/* Kubernetes expands $(NAME) in a container's command and variables, and reads $$ as $. */}}
{{- define "rookery.literal" -}}
{{ toString . | replace "$" "$$" | toJson }}
{{- end }}

{{- define "rookery.command" -}}
command: [bash, -c, {{ include "rookery.literal" (include "rookery.script" .) }}]
{{- end }}

{{- define "rookery.variables" -}}
{{- range $name, $value := . }}
- { name: {{ $name }}, value: {{ include "rookery.literal" $value }} }
{{- end }}
{{- end }}

{{/* The variables of common.sh. The value "nodes" is not among them, so scaling restarts no pod. */}}
{{- define "rookery.environment" -}}
{{- $url := trimSuffix "/" .Values.clientURL }}
{{- if .Values.perNodeHosts }}
{{- $url = replace "://" (printf "://%s-ORDINAL." .Release.Name) $url }}
{{- end }}
{{- $settings := .Values.settings | default dict -}}
- name: ROOKERY_TOKEN
  valueFrom:
    secretKeyRef: { name: {{ .Values.secret | quote }}, key: admin, optional: true }
{{- include "rookery.variables" (dict
  "ROOKERY_ADDRESS" (print (include "rookery.domain" .) ":9081")
  "RELEASE" .Release.Name
  "DOMAIN" (include "rookery.domain" .)
  "INITIAL_NODES" (int .Values.initialNodes)
  "CLIENT_URL" $url
  "SHARDS" (ternary (toJson $settings.shards) "" (hasKey $settings "shards"))
  "SETTINGS" (include "rookery.settings" .)) }}
{{- include "rookery.elements" .Values.extraEnv }}
{{- end }}

{{- define "rookery.mounts" -}}
- { name: configuration, mountPath: /etc/rookery }
- { name: secrets, mountPath: /etc/rookery/secrets, readOnly: true }
{{- include "rookery.elements" .Values.extraVolumeMounts }}
{{- end }}

{{/* The Secret is optional, so that the hook starts without it and can say what is missing. */}}
{{- define "rookery.volumes" -}}
- { name: configuration, emptyDir: {} }
- name: secrets
  # 288 is the mode 0440.
  secret: { secretName: {{ .Values.secret | quote }}, defaultMode: 288, optional: true }
{{- include "rookery.elements" .Values.extraVolumes }}
{{- end }}

{{- define "rookery.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: { storage: {{ .Values.storage.size | quote }} }
{{- end }}

{{- define "rookery.bucketVariables" -}}
{{- $bucket := .Values.bucket }}
{{- include "rookery.variables" (dict "AWS_ENDPOINT_URL" $bucket.endpoint "AWS_REGION" $bucket.region) }}
{{- with $bucket.role }}
{{- include "rookery.variables" (dict "AWS_ROLE_ARN" . "AWS_WEB_IDENTITY_TOKEN_FILE" "/etc/rookery/role/token") }}
{{- end }}
{{- with $bucket.tokenEndpoint }}
{{- include "rookery.variables" (dict "AWS_ENDPOINT_URL_STS" .) }}
{{- end }}
{{- end }}

{{/* The keys and variables of a container that uses the bucket. More variables may follow. */}}
{{- define "rookery.bucketEnvironment" -}}
{{- with .Values.bucket.secret -}}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{ end -}}
env:
  {{- include "rookery.environment" . | nindent 2 }}
  {{- include "rookery.bucketVariables" . | indent 2 }}
{{- end }}

{{- define "rookery.bucketMounts" -}}
- { name: scratch, mountPath: /scratch }
{{- include "rookery.roleMount" . }}
{{- end }}

{{- define "rookery.roleMount" -}}
{{- if .Values.bucket.role }}
- { name: role, mountPath: /etc/rookery/role, readOnly: true }
{{- end }}
{{- end }}

{{- define "rookery.bucketVolumes" -}}
- {{ .Values.bucket.scratch | default (dict "emptyDir" dict) | merge (dict "name" "scratch") | toJson }}
{{- include "rookery.roleVolume" . }}
{{- end }}

{{- define "rookery.roleVolume" -}}
{{- if .Values.bucket.role }}
- name: role
  projected:
    sources:
      - serviceAccountToken:
          path: token
          audience: {{ .Values.bucket.tokenAudience | default "sts.amazonaws.com" | quote }}
{{- end }}
{{- end }}
