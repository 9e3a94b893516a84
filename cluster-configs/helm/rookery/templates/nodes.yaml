{{- if not .Values.restore }}
{{- $usesBucket := .Values.bucket.attachments | default false }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "rookery.nodeLabels" . | nindent 4 }}
  annotations:
    rookery/chart: {{ .Chart.Version | quote }}
    rookery/fixed-values: {{ include "rookery.fixedValues" . | quote }}
    rookery/nodes: {{ int .Values.nodes | quote }}
spec:
  replicas: {{ int .Values.nodes }}
  serviceName: {{ .Release.Name }}-nodes
  # No node is ready without a majority, so pods that start in order would never get past the first.
  podManagementPolicy: Parallel
  # Scaling to 0 would otherwise erase all data.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "rookery.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      {{- include "rookery.podLabels" (list . (include "rookery.nodeLabels" .)) | nindent 6 }}
      {{- include "rookery.podAnnotations" . | nindent 6 }}
    spec:
      {{- include (ternary "rookery.bucketPod" "rookery.pod" $usesBucket) . | nindent 6 }}
      {{- include "rookery.spread" (list . (include "rookery.nodeLabels" .)) | nindent 6 }}
      # 60 s for preStop, and 230 s in which a node moves 100,000 clients.
      terminationGracePeriodSeconds: 300
      initContainers:
        - name: prepare
          {{- include "rookery.container" . | nindent 10 }}
          {{- include "rookery.command" (list . "prepare.sh") | nindent 10 }}
          env:
            {{- include "rookery.environment" . | nindent 12 }}
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: WORKER, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: SHARE_WORKERS, value: {{ quote .Values.shareWorkers }} }
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
          resources: {{ .Values.resources | default dict | toJson }}
          volumeMounts:
            {{- include "rookery.mounts" . | nindent 12 }}
            - { name: data, mountPath: /var/lib/rookery }
      containers:
        - name: node
          {{- include "rookery.container" . | nindent 10 }}
          command:
            - bash
            - -c
            # In an emergency, the operator writes options for this one node into the file. They
            # apply only once. Otherwise a mistyped option would stop the container at every start,
            # and nobody could enter it to correct the file.
            - |
              [[ ! -e /var/lib/rookery/options ]] || read -ra options </var/lib/rookery/options
              rm --force /var/lib/rookery/options
              exec chatnode --config /etc/rookery/cluster.json5 --node "$$(</var/lib/rookery/id)" "$${options[@]}"
          {{- if $usesBucket }}
          {{- with .Values.bucket.secret }}
          # Optional, because a node must start without the bucket.
          envFrom:
            - secretRef: { name: {{ quote . }}, optional: true }
          {{- end }}
          env:
            {{- include "rookery.bucketVariables" . | indent 12 }}
            {{- include "rookery.elements" .Values.extraEnv | indent 12 }}
          {{- else if .Values.extraEnv }}
          env: {{ toJson .Values.extraEnv }}
          {{- end }}
          ports:
            - { name: peer, containerPort: 7081 }
            - { name: client, containerPort: 8081 }
            - { name: admin, containerPort: 9081 }
          # There is no liveness probe, because it would kill a node that is catching up.
          readinessProbe:
            httpGet: { port: admin, path: "/readyz?replicas=whole" }
            periodSeconds: 2
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                {{- /* Kubernetes expands nothing in this command. */}}
                command: [bash, -c, {{ include "rookery.script" (list . "before-stop.sh") | toJson }}]
          resources: {{ .Values.resources | default dict | toJson }}
          volumeMounts:
            {{- include "rookery.mounts" . | nindent 12 }}
            - { name: data, mountPath: /var/lib/rookery }
            {{- if $usesBucket }}{{ include "rookery.roleMount" . | indent 12 }}{{ end }}
      volumes: {{- include "rookery.volumes" . | nindent 8 }}
        {{- if $usesBucket }}{{ include "rookery.roleVolume" . | indent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: {{- include "rookery.claim" . | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "rookery.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rookery.nodeLabels" . | nindent 6 }}
{{- end }}
