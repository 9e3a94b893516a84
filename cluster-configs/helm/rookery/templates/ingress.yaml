{{- if .Values.ingress.enabled }}
{{- $host := include "rookery.clientHost" . }}
{{- $services := dict $host .Release.Name }}
{{- if .Values.perNodeHosts }}
{{- range $ordinal := until (int .Values.nodes) }}
{{- $pod := printf "%s-%d" $.Release.Name $ordinal }}
{{- $_ := set $services (printf "%s.%s" $pod $host) $pod }}
{{- end }}
{{- end }}
{{- $annotations := dict }}
{{- if hasPrefix "https:" .Values.clientURL }}
{{- /* The nodes trust the controller, so it must pass on nothing that has come in plain text. */}}
{{- $annotations = dict
  "kubernetes.io/ingress.allow-http" "false"
  "traefik.ingress.kubernetes.io/router.tls" "true" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "rookery.labels" . | nindent 4 }}
  annotations: {{ mergeOverwrite $annotations (.Values.ingress.annotations | default dict) | toJson }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if hasPrefix "https:" .Values.clientURL }}
  tls:
    - hosts: {{ keys $services | sortAlpha | toJson }}
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  {{- end }}
  rules:
    {{- range $name, $service := $services }}
    - host: {{ quote $name }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ quote $service }}, port: { name: client } }
    {{- end }}
{{- end }}
