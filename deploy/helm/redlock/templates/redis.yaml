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

{{- $files := dict "redis.conf" (include "redlock.redisConfig" .) "start-node.sh" (.Files.Get "files/start-node.sh") }}
{{- if include "redlock.connected" . }}
{{- $files = lookup "v1" "ConfigMap" .Release.Namespace (print (include "redlock.name" .) "-redis") | dig "data" dict }}
{{- end }}
{{- if hasKey $files "start-node.sh" }}
# Only pods of chart 0.3.0 mount this ConfigMap, so an upgrade leaves it unchanged. Rendered manifests always include it,
# because pruning it would keep those pods from restarting during the rollout.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "redlock.metadata" (list $ "-redis") | nindent 2 }}
data: {{ toJson $files }}
{{- end }}
