{{- /* Refuses values that cannot work, and renders nothing. The hook checks settings and secrets. */}}
{{- $name := .Release.Name }}
{{- $settings := .Values.settings | default dict }}
{{- $initial := int .Values.initialNodes }}

{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
{{- fail "The release gives its name to Services and pods: use up to 40 of a-z, 0-9 and -, and begin with a letter." }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled is false, which only a parent chart can act on: name this value as the \"condition\" of its dependency." }}
{{- end }}
{{- if not .Values.image }}
{{- fail "image is missing: build the archive's Dockerfile, push it to your registry, and name it here." }}
{{- end }}
{{- if not .Values.secret }}
{{- fail "secret is missing: name a Secret with the files of \"clusterctl cluster create\". The chart generates none, because they would change whenever it is rendered again." }}
{{- end }}
{{- if not (regexMatch "^[a-z0-9-]{1,64}$" (include "rookery.cluster" .)) }}
{{- fail "cluster must be 1 to 64 of a-z, 0-9 and -." }}
{{- end }}
{{- if lt (int .Values.nodes) $initial }}
{{- fail (printf "nodes is %d, below initialNodes (%d). For a trial, install with both set to 1. To stop all pods, use \"kubectl scale\"." (int .Values.nodes) $initial) }}
{{- end }}
{{- if not (regexMatch "^[1-9][0-9]*(\\.[0-9]+)?(Gi|Ti|G|T)$|^[1-9][0-9]{3,}Mi?$" .Values.storage.size) }}
{{- fail "storage.size must be a gigabyte or more, such as 20Gi." }}
{{- end }}

{{- range $key := list "cluster" "nodes" "seeds" "stateDirectory" "secretDirectory" }}
{{- if hasKey $settings $key }}
{{- fail (printf "settings.%s is set by the chart: remove it." $key) }}
{{- end }}
{{- end }}
{{- if and (hasKey $settings "replicas") (lt (int $settings.replicas) (min $initial 3)) }}
{{- fail "settings.replicas is below 3 (or 1 in a trial), so every restart of a pod would stop some groups." }}
{{- end }}
{{- if not (kindIs "map" ($settings.gateway | default dict)) }}
{{- fail "settings.gateway must be a map of keys." }}
{{- end }}

{{- if not (regexMatch "^https?://([a-z0-9.-]+|\\[[0-9a-f:]+\\])(:[0-9]{1,5})?/?$" .Values.clientURL) }}
{{- fail "clientURL must be like https://chat.example, in lower case and without a path." }}
{{- end }}
{{- if and (or .Values.ingress.enabled .Values.perNodeHosts) (regexMatch "^[0-9.]+$|:" (include "rookery.clientHost" .)) }}
{{- fail "ingress.enabled and perNodeHosts need a clientURL with a host name, such as https://chat.example." }}
{{- end }}
{{- if and .Values.ingress.tlsSecret (hasPrefix "http:" .Values.clientURL) }}
{{- fail "ingress.tlsSecret needs a clientURL that begins with https://." }}
{{- end }}

{{- if and .Values.service.externalTrafficPolicy (eq .Values.service.type "ClusterIP") }}
{{- fail "service.externalTrafficPolicy needs the service.type LoadBalancer or NodePort." }}
{{- end }}

{{- /* Nodes refuse plain text from other machines, so the values must give clients a way in. */}}
{{- $isInternal := eq .Values.service.type "ClusterIP" }}
{{- $isPlain := hasPrefix "http:" .Values.clientURL }}
{{- $isForwarded := has (include "rookery.clientHost" .) (list "127.0.0.1" "localhost" "::1") }}
{{- if and .Values.ingress.enabled (not (hasKey $settings "trustedNetworks")) }}
{{- if $isPlain }}
{{- fail "The Ingress would take passwords in plain text: begin clientURL with https://. If TLS ends before the Ingress, list the controller's network in settings.trustedNetworks." }}
{{- else if not $isInternal }}
{{- fail (printf "An Ingress beside a Service of type %s needs settings.trustedNetworks: list the network of the Ingress controller, or use the type ClusterIP." .Values.service.type) }}
{{- end }}
{{- /* The chart's list has all addresses, so nodes would also send plain text out of Kubernetes. */}}
{{- $urls := list .Values.bucket.endpoint .Values.bucket.tokenEndpoint }}
{{- range $settings.hooks }}
{{- $urls = append $urls .url }}
{{- end }}
{{- $inside := printf `^http://([\w-]+|127\.[0-9.]+|\[::1\]|[^/?:]+\.svc(\.%s\.?)?)(:[0-9]+)?([/?]|$)` (regexQuoteMeta .Values.clusterDomain) }}
{{- range $url := toStrings $urls }}
{{- if and (hasPrefix "http:" $url) (not (regexMatch $inside $url)) }}
{{- fail (printf "%s would get plain text, and may be outside Kubernetes: use https or a name like backend.shop.svc, or list its network and that of the Ingress controller in settings.trustedNetworks." (regexFind "^http://[^/?]*" $url)) }}
{{- end }}
{{- end }}
{{- else if not $settings.trustedNetworks }}
{{- if $settings.tls }}
{{- if and $isPlain (not $isForwarded) }}
{{- fail (printf "Nodes would refuse the clients of %s: begin clientURL with https://, or list their network in settings.trustedNetworks." .Values.clientURL) }}
{{- end }}
{{- else if .Values.ingress.enabled }}
{{- fail "Nodes would refuse the Ingress, because settings.trustedNetworks is empty: list the network of the Ingress controller." }}
{{- else if not $isInternal }}
{{- fail (printf "service.type %s needs a certificate in settings.tls, or the callers' networks in settings.trustedNetworks. Nodes refuse plain text from all others." .Values.service.type) }}
{{- else if not $isForwarded }}
{{- fail (printf "Nodes would refuse the clients of %s: set ingress.enabled, a certificate in settings.tls, or the network of your proxy or apps in settings.trustedNetworks." .Values.clientURL) }}
{{- end }}
{{- end }}

{{- range $key, $_ := include "rookery.nodeLabels" . | fromYaml }}
{{- if hasKey ($.Values.podLabels | default dict) $key }}
{{- fail (printf "The label %s is set by the chart: remove it from podLabels." $key) }}
{{- end }}
{{- end }}
{{- $variables := list
  "ALLOW_ZONE_LOSS" "AWS_ENDPOINT_URL" "AWS_ENDPOINT_URL_STS" "AWS_REGION" "AWS_ROLE_ARN"
  "AWS_WEB_IDENTITY_TOKEN_FILE" "CHANGE" "CLIENT_URL" "CLUSTER_DOMAIN" "DOMAIN" "INITIAL_NODES" "KEEP"
  "NODES" "ORDINAL" "POD" "POD_IP" "RELEASE" "RESTORE" "ROOKERY_ADDRESS" "ROOKERY_RESTORE_FILES"
  "ROOKERY_TOKEN" "SECRET" "SETTINGS" "SHARDS" "SHARE_WORKERS" "TO" "WAIT_SECONDS" "WORKER" "ZONE" }}
{{- $volumes := list "configuration" "data" "role" "scratch" "secrets" }}
{{- range $key, $taken := dict "extraEnv" $variables "extraVolumes" $volumes }}
{{- range get $.Values $key | default list }}
{{- if has .name $taken }}
{{- fail (printf "%s is set by the chart: remove it from %s." .name $key) }}
{{- end }}
{{- end }}
{{- end }}

{{- if and .Values.bucket.role .Values.bucket.secret }}
{{- fail "Set bucket.role or bucket.secret, not both: with a key, the role would not be used." }}
{{- end }}
{{- if and .Values.bucket.tokenEndpoint (not .Values.bucket.role) }}
{{- fail "bucket.tokenEndpoint needs bucket.role." }}
{{- end }}
{{- if regexMatch "/[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z(/manifest-[^/]+)?/?$" .Values.backup.to }}
{{- fail "backup.to must not name a series, because each backup chooses its own." }}
{{- end }}
{{- $hasBucket := and (regexMatch "^https?://." .Values.bucket.endpoint) (or .Values.bucket.secret .Values.bucket.role) }}
{{- if and .Values.bucket.attachments (not $hasBucket) }}
{{- fail "bucket.attachments needs bucket.endpoint, such as https://s3.example, and bucket.secret or bucket.role." }}
{{- end }}
{{- range $key, $address := dict "backup.to" .Values.backup.to "restore" .Values.restore "restoreFiles" .Values.restoreFiles }}
{{- if $address }}
{{- if not (regexMatch "^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/.*)?$" $address) }}
{{- fail (printf "%s must be like s3://backups/chat, with a valid name of a bucket." $key) }}
{{- end }}
{{- if not $hasBucket }}
{{- fail (printf "%s needs bucket.endpoint, such as https://s3.example, and bucket.secret or bucket.role." $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- if not (regexMatch "^(@[a-z]+|[0-9*][^ ]*( +[^ ]+){4})$" .Values.backup.schedule) }}
{{- fail "backup.schedule must have the five fields of cron, such as \"17 3 * * *\"." }}
{{- end }}

{{- /* "lookup" finds nothing under "helm template", so only Helm itself makes these checks. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $fixed := dig "metadata" "annotations" "rookery/fixed-values" "" . }}
{{- if and $fixed (ne $fixed (include "rookery.fixedValues" $)) }}
{{- fail (printf "cluster and initialNodes cannot change. This release has %s." $fixed) }}
{{- end }}
{{- $before := dig "metadata" "annotations" "rookery/nodes" "0" . | int }}
{{- if and (not .spec.replicas) (lt (int $.Values.nodes) $before) }}
{{- fail (printf "nodes cannot be lowered while all pods are stopped, because only a running cluster can remove nodes. Scale back to %d first." $before) }}
{{- end }}
{{- /* The charts of earlier releases write no such annotation. */}}
{{- if and $before (gt (int $.Values.nodes) $before) (not (dig "metadata" "annotations" "rookery/chart" "" .)) }}
{{- fail (printf "A new pod could not join the nodes of the previous release, and would hold up their upgrade. Keep nodes at %d, and raise it afterwards." $before) }}
{{- end }}
{{- if $.Values.restore }}
{{- fail "restore needs a new release with new volumes, and this release has nodes." }}
{{- end }}
{{- end }}
{{- if not .Values.restore }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $name) (eq (get $labels "app.kubernetes.io/component") "restore") (not .status.succeeded) }}
{{- fail (printf "restore must stay set until the job %s has filled its volume." .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
