{{- define "redlock.redisConfig" -}}
dir /data
appendonly yes
appendfsync always
save ""
maxmemory-policy noeviction
aclfile /run/redis/users.acl
{{ with .Values.redis.extraConfig }}{{ trim . }}
{{ end }}
{{- end }}

{{- with lookup "v1" "ConfigMap" .Release.Namespace (print (include "redlock.name" .) "-redis") }}
{{- if hasKey (.data | default dict) "start-node.sh" }}
# Pods of chart 0.3.0 mount this ConfigMap, so an upgrade leaves it unchanged. It can be deleted after the rollout.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "redlock.metadata" (list $ "-redis") | nindent 2 }}
data: {{ toJson .data }}
{{- end }}
{{- end }}
