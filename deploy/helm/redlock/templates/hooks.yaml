{{- /* Takes the root, the hook and the values of an image. Ends inside the container, which the caller completes. */}}
{{- define "redlock.hook" -}}
{{- $root := first . -}}
{{- $hook := index . 1 -}}
{{- $annotations := dict "helm.sh/hook" $hook "helm.sh/hook-output-log-policy" "hook-failed" -}}
{{- /* `helm test --logs` needs its pod afterwards. */ -}}
{{- if ne $hook "test" }}{{ $_ := set $annotations "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}{{ end -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "redlock.metadata" (list $root (print "-" $hook) (include "redlock.podLabels" (list $root $hook) | fromJson)) | nindent 2 }}
  annotations: {{ merge $annotations ($root.Values.podAnnotations | default dict) | toJson }}
spec:
  {{- include "redlock.pod" $root | nindent 2 }}
  {{- /* An account that the chart creates may not exist yet. */}}
  {{- if not (include "redlock.createsAccount" $root) }}
  serviceAccountName: {{ include "redlock.serviceAccount" $root | quote }}
  {{- end }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "redlock.image" (list $root (last .)) | nindent 6 }}
      {{- include "redlock.restricted" $root | nindent 6 }}
      resources: {{ $root.Values.probe.resources | default dict | toJson }}
{{- end }}

{{- /* Hooks are left out of rendered manifests, because kubectl would apply them as ordinary, immutable pods. */}}
{{- if include "redlock.connected" . }}
# Acquires a lock with the clients' configuration.
{{ include "redlock.hook" (list . "test" .Values.image) }}
      args: [run, --wait-settling, helm-test, --, echo, acquired a lock]
      volumeMounts:
        - {name: redlock, mountPath: /etc/redlock, readOnly: true}
  volumes:
    - {{ include "redlock.volume" (list . "locker") | indent 6 | trim }}
{{- with .Values.redis.extraConfig }}
---
# Rejects an invalid extraConfig before any node restarts. With nothing to listen on, Redis exits after parsing it.
{{ include "redlock.hook" (list $ "pre-upgrade" $.Values.redis.image) }}
      command: [sh, -c]
      args:
        - |
          ! printenv CONFIG | redis-server - --port 0 --unixsocket '' 2>&1 | grep -A 9 'FATAL CONFIG'
      env:
        - {name: CONFIG, value: {{ quote . }}}
      workingDir: /data
      volumeMounts:
        - {name: data, mountPath: /data}
  volumes:
    - {name: data, emptyDir: {}}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "redlock.metadata" (list . "-revision") | nindent 2 }}
data:
  secret: {{ include "redlock.secret" . | quote }}
  revision: {{ .Release.Revision | quote }}
---
# A rollback skips refusals.yaml. Helm runs this hook of the target revision while the ConfigMap still describes the current one.
{{ include "redlock.hook" (list . "pre-rollback" .Values.image) }}
      command: [sh, -c]
      args:
        - |
          target={{ include "redlock.secret" . }}
          [ "${secret:-$target}" != "$target" ] || exit 0
          echo "cannot roll back from the Secret '$secret' to '$target': the nodes might reject the clients' password." \
            "Cancel with 'helm rollback {{ .Release.Name }} $revision', then use 'helm upgrade', which compares the passwords"
          exit 1
      envFrom:
        - configMapRef: {name: {{ include "redlock.name" . }}-revision, optional: true}
{{- end }}
