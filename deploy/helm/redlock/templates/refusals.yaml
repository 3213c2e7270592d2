{{- /* Refuses values that could give a lock twice or end the clients' locks. It renders nothing. */ -}}
{{- $name := include "redlock.name" . }}
{{- $page := "docs/operate/kubernetes.md" }}

{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) }}
{{- fail (printf "'%s' cannot name the nodes: begin with a letter, and use at most 52 letters, digits and dashes" $name) }}
{{- end }}

{{- $own := "replicaof|slaveof|cluster-enabled|maxmemory-policy|repl-backlog-ttl|append(only|fsync)|save|dir|include|user|aclfile|requirepass|rename-command|bind|port|tls-port|daemonize" }}
{{- with regexFind (printf "(?im)^\\s*(%s)(\\s|$)" $own) (.Values.redis.extraConfig | default "") }}
{{- fail (printf "redis.extraConfig cannot set '%s': the locks depend on the chart's choice" (trim .)) }}
{{- end }}

{{- if and .Values.exporter.prometheusOperator (not .Values.exporter.enabled) }}
{{- fail "exporter.prometheusOperator needs exporter.enabled" }}
{{- end }}

{{- /* Another name would start a second set of nodes, which grants the same locks. */}}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- $ours := dig "labels" "app.kubernetes.io/instance" "" .metadata | eq $.Release.Name }}
{{- if and $ours (dig "annotations" "redlock/nodes" "" .metadata) (ne .metadata.name $name) }}
{{- fail (printf "fullnameOverride cannot rename %s to %s: two clients could hold the same lock. Keep the name, or follow 'Change immutable values' in %s" .metadata.name $name $page) }}
{{- end }}
{{- end }}

{{- /* The API server refuses these changes too, but does not say what to do. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $claim := (.spec.volumeClaimTemplates | default list | first | default dict).spec }}
{{- $wanted := $.Values.persistence }}
{{- $changed := "" }}
{{- if eq (empty $claim) $wanted.enabled }}
{{- $changed = "enabled" }}
{{- else if and $claim (ne ($claim.storageClassName | default "") ($wanted.storageClass | default "")) }}
{{- $changed = "storageClass" }}
{{- else if and $claim (ne (include "redlock.bytes" $claim.resources.requests.storage) (include "redlock.bytes" $wanted.size)) }}
{{- $changed = "size" }}
{{- end }}
{{- with $changed }}
{{- fail (printf "persistence.%s cannot change in an upgrade, because a StatefulSet's volume template is immutable. Follow 'Volumes' in %s, which needs no downtime" . $page) }}
{{- end }}
{{- end }}

{{- with lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- $before := dig "metadata" "annotations" dict . }}
{{- range $key, $now := include "redlock.fixed" $ | fromYaml }}
{{- $was := get $before (print "redlock/" $key) }}
{{- if and $was (ne $was $now) }}
{{- fail (printf "%s cannot change from %s to %s: clients could lose their locks, or two could hold one. Keep the value, or follow 'Change immutable values' in %s" $key $was $now $page) }}
{{- end }}
{{- end }}

{{- /* Restarted nodes must still let the running clients in. */}}
{{- $old := get $before "redlock/secret" }}
{{- $new := include "redlock.secret" $ }}
{{- if and $old (ne $old $new) }}
{{- $lines := dict }}
{{- range list $old $new }}
{{- $_ := lookup "v1" "Secret" $.Release.Namespace . | dig "data" "locker" "" | b64dec | replace "\r" "" | splitList "\n" | set $lines . }}
{{- end }}
{{- $used := get $lines $old | first }}
{{- if and $used (not (has $used (get $lines $new))) }}
{{- fail (printf "the Secret '%s' lacks the password that clients read from '%s', so they would lose their locks. Keep existingSecret, or follow 'Passwords and TLS' in %s" $new $old $page) }}
{{- end }}
{{- if and $used (not (has (get $lines $new | first) (get $lines $old))) }}
{{- fail (printf "the running nodes do not accept the first password in the Secret '%s', so the rollout would stall. Put the current password first, and follow 'Passwords and TLS' in %s" $new $page) }}
{{- end }}
{{- end }}
{{- end }}
