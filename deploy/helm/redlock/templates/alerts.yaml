{{- /* files/alerts.yml is a link to the alerts of the manual. */ -}}
{{- if .Values.exporter.enabled }}
{{- $alerts := .Files.Get "files/alerts.yml" | trim }}
{{- if not (contains "groups:" $alerts) }}
{{- fail "files/alerts.yml has no alerts: copy the chart with its symbolic link resolved, or use the packaged chart" }}
{{- end }}
{{- if .Values.exporter.prometheusOperator }}
{{- range list "exporter" "agent" }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "redlock.metadata" (list $ (print "-" .) $.Values.exporter.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "redlock.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ . }}
  endpoints:
    - port: metrics
      # The alerts look for this name.
      relabelings: [{action: replace, targetLabel: job, replacement: redlock-{{ . }}}]
---
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "redlock.metadata" (list . "-alerts" .Values.exporter.labels) | nindent 2 }}
spec:
  {{- $alerts | nindent 2 }}
{{- else }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "redlock.metadata" (list . "-alerts" .Values.exporter.labels) | nindent 2 }}
data:
  alerts.yml: |
    {{- $alerts | nindent 4 }}
{{- end }}
{{- end }}
