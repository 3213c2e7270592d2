{{- if not .Values.existingSecret }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "redlock.secret" .) | dig "data" dict }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "redlock.metadata" (list . "-passwords") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
{{- if include "redlock.connected" . }}
immutable: true
data:
  {{- range list "locker" "doctor" }}
  {{ . }}: {{ get $kept . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- else }}
{{- $account := print (include "redlock.name" .) "-passwords" }}
{{- $pod := include "redlock.passwordPod" . }}
---
# Without access to the cluster, each rendering would contain new passwords. This Job fills in the Secret instead, once.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A Job's pod template is immutable, so each version needs its own name. */}}
  {{- include "redlock.metadata" (list . (sha256sum $pod | trunc 5 | print "-init-")) | nindent 2 }}
spec:
  template:
    {{- $pod | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "redlock.metadata" (list . "-passwords") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "redlock.metadata" (list . "-passwords") | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ include "redlock.secret" . }}], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "redlock.metadata" (list . "-passwords") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
{{- end }}

{{- define "redlock.passwordPod" -}}
metadata:
  labels: {{ include "redlock.podLabels" (list . "passwords") }}
  annotations: {{ .Values.podAnnotations | default dict | toJson }}
spec:
  {{- set (include "redlock.pod" . | fromYaml) "automountServiceAccountToken" true | toYaml | nindent 2 }}
  serviceAccountName: {{ include "redlock.name" . }}-passwords
  restartPolicy: Never
  containers:
    - name: generate
      {{- include "redlock.image" (list . .Values.image) | nindent 6 }}
      {{- include "redlock.restricted" . | nindent 6 }}
      command: [sh, -c, {{ .Files.Get "files/generate-passwords.sh" | quote }}, sh, {{ include "redlock.secret" . }}]
      resources: {{ .Values.probe.resources | default dict | toJson }}
      volumeMounts:
        - {name: passwords, mountPath: /etc/redlock, readOnly: true}
  volumes:
    - {name: passwords, secret: {secretName: {{ include "redlock.secret" . }}, defaultMode: 0440}}
{{- end }}
