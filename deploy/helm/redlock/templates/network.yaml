{{- if (.Values.networkPolicy).enabled }}
{{- /* The defaults of values.yaml are repeated here, because --reuse-values can leave them out. */}}
{{- $own := dict "podSelector" (dict "matchLabels" (include "redlock.selector" . | fromYaml)) }}
# The health port needs no rule, because a pod's host can always reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "redlock.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "redlock.nodeSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 6379, protocol: TCP}]
      from: {{ prepend (dig "clients" (list (dict "podSelector" dict)) .Values.networkPolicy) $own | toJson }}
{{- if .Values.exporter.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "redlock.metadata" (list . "-exporter") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "redlock.exporterSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  {{- /* A rule with an empty list of peers would admit everyone. */}}
  {{- with dig "monitoring" (list (dict "namespaceSelector" dict)) .Values.networkPolicy }}
  ingress:
    - ports: [{port: 19637, protocol: TCP}]
      from: {{ toJson . }}
  {{- end }}
{{- end }}
{{- end }}
