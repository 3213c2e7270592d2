{{- if include "redlock.createsAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- set (include "redlock.metadata" (list . "") | fromYaml) "name" ((.Values.serviceAccount).name | default (include "redlock.name" .)) | toYaml | nindent 2 }}
  annotations: {{ (.Values.serviceAccount).annotations | default dict | toJson }}
automountServiceAccountToken: false
{{- /* These pods would otherwise lose access to a registry whose credentials are attached to the default account. */}}
{{- with (lookup "v1" "ServiceAccount" .Release.Namespace "default").imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end }}
