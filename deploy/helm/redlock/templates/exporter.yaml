{{- if .Values.exporter.enabled }}
{{- $selector := include "redlock.exporterSelector" . | fromYaml }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "redlock.metadata" (list . "-exporter") | nindent 2 }}
spec:
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ include "redlock.podLabels" (list . "exporter") }}
      annotations: {{ .Values.podAnnotations | default dict | toJson }}
    spec:
      {{- include "redlock.pod" . | nindent 6 }}
      {{- with include "redlock.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: exporter
          {{- include "redlock.container" . | nindent 10 }}
          args: [--user, doctor, --password-file, /etc/redlock/doctor, exporter, --listen, "0.0.0.0:19637", --health, "0.0.0.0:8081"]
          ports:
            - {name: metrics, containerPort: 19637}
          # Not /ready: Prometheus needs the exporter most when no majority votes.
          readinessProbe:
            httpGet: {path: /alive, port: 8081}
            timeoutSeconds: 5
          resources: {{ .Values.exporter.resources | default dict | toJson }}
      volumes:
        - {{ include "redlock.volume" (list . "doctor") | indent 10 | trim }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "redlock.metadata" (list . "-exporter" $selector) | nindent 2 }}
spec:
  selector: {{ toJson $selector }}
  ports:
    - {name: metrics, port: 19637}
---
# Lets Prometheus discover the agents, including those that cannot become ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "redlock.metadata" (list . "-agents" (dict "app.kubernetes.io/component" "agent")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {redlock/agent: {{ include "redlock.name" . | quote }}}
  ports:
    - {name: metrics, port: 19638}
{{- end }}
