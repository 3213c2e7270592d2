{{/* After `helm upgrade --reuse-values`, values that an older chart lacked are missing. `(.Values.a).b` allows for that. */}}

{{/* The name of the StatefulSet, its Service and the clients' ConfigMap. Other names begin with it. */}}
{{- define "redlock.name" -}}
{{ .Values.fullnameOverride | default (contains "redlock" .Release.Name | ternary .Release.Name (print .Release.Name "-redlock")) }}
{{- end }}

{{/* The domain of the nodes. It is complete, so that a name means the same server in every namespace. */}}
{{- define "redlock.domain" -}}
{{ include "redlock.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "redlock.secret" -}}
{{ .Values.existingSecret | default (print (include "redlock.name" .) "-passwords") }}
{{- end }}

{{- define "redlock.createsAccount" -}}
{{ if ne (toString (.Values.serviceAccount).create) "false" }}true{{ end }}
{{- end }}

{{/* The pods' service account. Rendered manifests name none unless the values choose one, because the chart's account can
inherit the pull secrets of `default` only with access to the cluster. */}}
{{- define "redlock.serviceAccount" -}}
{{- $values := .Values.serviceAccount | default dict -}}
{{- if $values.name }}{{ $values.name }}
{{- else if not (include "redlock.createsAccount" .) }}default
{{- else if or $values.create $values.annotations (include "redlock.connected" .) }}{{ include "redlock.name" . }}
{{- end }}
{{- end }}

{{/* Empty if the chart is only rendered, as by `helm template` or Argo CD. A cluster returns a list object even for no items. */}}
{{- define "redlock.connected" -}}
{{ if lookup "v1" "ConfigMap" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{- define "redlock.redisConfig" -}}
dir /data
appendonly yes
appendfsync always
save ""
maxmemory-policy noeviction
repl-backlog-ttl 0
aclfile /run/redis/users.acl
{{ with .Values.redis.extraConfig }}{{ trim . }}
{{ end }}
{{- end }}

{{/* What all clients must agree on, in the words of the values. */}}
{{- define "redlock.fixed" -}}
nodes: {{ .Values.nodes | quote }}
maxTtl: {{ .Values.maxTtl | quote }}
deployment: {{ .Values.deployment | quote }}
clusterDomain: {{ .Values.clusterDomain | quote }}
tls: {{ empty .Values.tls.secret | ternary "off" "on" | quote }}
{{- end }}

{{- define "redlock.selector" -}}
app.kubernetes.io/name: redlock
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "redlock.nodeSelector" -}}
{{ include "redlock.selector" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "redlock.exporterSelector" -}}
{{ include "redlock.selector" . }}
app.kubernetes.io/component: exporter
{{- end }}

{{/* Takes the root, the end of the name and, optionally, more labels. */}}
{{- define "redlock.metadata" -}}
{{- $root := first . -}}
{{- $labels := include "redlock.selector" $root | fromYaml -}}
{{- $release := dict "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/managed-by" $root.Release.Service -}}
name: {{ include "redlock.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- merge $labels $release (rest . | rest | first | default dict) ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- end }}

{{/* Takes the root and the pod's component. */}}
{{- define "redlock.podLabels" -}}
{{- $root := first . -}}
{{- $labels := set (include "redlock.selector" $root | fromYaml) "app.kubernetes.io/component" (last .) -}}
{{ merge $labels ($root.Values.podLabels | default dict) ($root.Values.commonLabels | default dict) | toJson }}
{{- end }}

{{/* Takes the root and the values of an image. */}}
{{- define "redlock.image" -}}
{{- $root := first . -}}
{{- $image := last . -}}
{{- $repository := $image.repository -}}
{{- $registry := ne (toString $root.Values.useGlobalImageRegistry) "false" | ternary ($root.Values.global).imageRegistry "" -}}
{{- if and $registry (not (regexMatch "^(localhost|[^/]*[.:][^/]*)/" $repository)) -}}
{{- $repository = print (trimSuffix "/" $registry) "/" $repository -}}
{{- end -}}
image: "{{ $repository }}{{ with $image.digest }}@{{ . }}{{ else }}:{{ $image.tag | default $root.Chart.AppVersion }}{{ end }}"
imagePullPolicy: {{ $image.pullPolicy }}
{{- end }}

{{/* Converts a quantity such as 1Gi to bytes. */}}
{{- define "redlock.bytes" -}}
{{- $units := dict "M" 1e6 "G" 1e9 "T" 1e12 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{ regexFind "[A-Za-z]+" . | get $units | mul (regexFind "[0-9]+" .) }}
{{- end }}

{{/* What all pods have in common. */}}
{{- define "redlock.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- $restricted := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- mergeOverwrite $restricted (.Values.podSecurityContext | default dict) | toYaml | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "redlock.restricted" -}}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* A container of the program that serves its health on the port 8081. */}}
{{- define "redlock.container" -}}
{{ include "redlock.image" (list . .Values.image) }}
{{ include "redlock.restricted" . }}
livenessProbe:
  httpGet: {path: /alive, port: 8081}
  timeoutSeconds: 5
volumeMounts:
  - {name: redlock, mountPath: /etc/redlock, readOnly: true}
{{- end }}

{{/* The volume for /etc/redlock. Takes the root and the users whose passwords it has. */}}
{{- define "redlock.volume" -}}
{{- $root := first . -}}
name: redlock
projected:
  defaultMode: 0440
  sources:
    - configMap: {name: {{ include "redlock.name" $root }}}
    - secret:
        name: {{ include "redlock.secret" $root | quote }}
        items:
          {{- range rest . }}
          - {key: {{ . }}, path: {{ . }}}
          {{- end }}
    {{- with $root.Values.tls.secret }}
    - secret:
        name: {{ quote . }}
        items: [{key: ca.crt, path: ca.crt}]
    {{- end }}
{{- end }}
