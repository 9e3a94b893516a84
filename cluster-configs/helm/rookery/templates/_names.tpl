{{/* Selectors and claims cannot change, so these labels have no version. */}}
{{- define "rookery.labels" -}}
app.kubernetes.io/name: rookery
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rookery.nodeLabels" -}}
{{ include "rookery.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "rookery.cluster" -}}
{{ .Values.cluster | default .Release.Name }}
{{- end }}

{{/* The name of the headless Service, which resolves to all pods. */}}
{{- define "rookery.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "rookery.clientHost" -}}
{{ (urlParse .Values.clientURL).hostname }}
{{- end }}

{{/* The values that the data on the volumes depends on. */}}
{{- define "rookery.fixedValues" -}}
cluster={{ include "rookery.cluster" . }},initialNodes={{ int .Values.initialNodes }}
{{- end }}

{{/* The keys that the files of all nodes share, as a JSON object. */}}
{{- define "rookery.settings" -}}
{{- $settings := omit (deepCopy (.Values.settings | default dict)) "shards" }}
{{- $gateway := $settings.gateway | default dict }}
{{- if and .Values.ingress.enabled (not (hasKey $gateway "proxiesCount")) }}
{{- $_ := set $gateway "proxiesCount" 1 }}
{{- end }}
{{- $_ := set $settings "gateway" $gateway }}
{{- /* Without an Ingress the key stays missing, so that "upgrade finish" asks the operator for it. */}}
{{- if and .Values.ingress.enabled (not (hasKey $settings "trustedNetworks")) }}
{{- /* Only the pod network reaches the ports: refusals.yaml allows no other Service here. */}}
{{- $_ := set $settings "trustedNetworks" (list "0.0.0.0/0" "::/0") }}
{{- end }}
{{- /* With this key the nodes expect backups, also if the CronJob's pod never starts. */}}
{{- $backup := $settings.backup | default dict }}
{{- if and .Values.backup.to (not (hasKey $backup "ageSecondsMaximum")) }}
{{- $_ := set $backup "ageSecondsMaximum" 691200 }}
{{- $_ := set $settings "backup" $backup }}
{{- end }}
{{- $_ := set $settings "cluster" (include "rookery.cluster" .) }}
{{- $_ := set $settings "stateDirectory" "/var/lib/rookery" }}
{{- $_ := set $settings "secretDirectory" "/etc/rookery/secrets" }}
{{- toJson $settings }}
{{- end }}
