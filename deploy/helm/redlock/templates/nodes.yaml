{{- $name := include "redlock.name" . }}
{{- $selector := include "redlock.nodeSelector" . | fromYaml }}
{{- $fixed := dict "redlock/settings" (include "redlock.fixed" . | sha256sum | trunc 16) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "redlock.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.nodes }}
  # New nodes settle together, and one that hangs does not keep others from coming back. Updates still go one by one.
  podManagementPolicy: Parallel
  # After a node votes again, clients get time to reconnect, and holders to set their keys there.
  minReadySeconds: 5
  # With the default partition of 0, every pod that is deleted during a stalled rollout would return with the broken revision.
  updateStrategy: {type: RollingUpdate, rollingUpdate: null}
  selector:
    # A selector cannot change. So the API server refuses other fixed values, whatever tool applies them.
    matchLabels:
      {{- merge dict $selector $fixed | toYaml | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "redlock.podLabels" (list . "node") | fromJson | merge dict $fixed | toYaml | nindent 8 }}
      # Unlike a shared ConfigMap, annotations let each pod keep the configuration of its revision.
      annotations:
        {{- $files := dict "redlock/redis.conf" (include "redlock.redisConfig" .) "redlock/start-node.sh" (.Files.Get "files/start-node.sh") }}
        {{- merge $files (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "redlock.pod" . | nindent 6 }}
      {{- with include "redlock.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          {{- if .Values.onePerHost }}
          minDomains: {{ .Values.nodes }}
          {{- end }}
          labelSelector: {matchLabels: {{ toJson $selector }}}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {{ toJson $selector }}}
      containers:
        - name: probe
          {{- include "redlock.container" . | nindent 10 }}
          args: [probe, "$(POD).{{ include "redlock.domain" . }}:6379", --local, --health, "0.0.0.0:8081"]
          env:
            - {name: POD, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
          # The pod is ready while its node votes. Updates and drains wait for that.
          readinessProbe:
            httpGet: {path: /ready, port: 8081}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
          resources: {{ .Values.probe.resources | default dict | toJson }}
        # Redis has no liveness probe: restarts of several slow nodes would stop all locks for maxTtl.
        - name: redis
          {{- include "redlock.image" (list . .Values.redis.image) | nindent 10 }}
          command: [sh, /etc/redis/start-node.sh]
          {{- if .Values.tls.secret }}
          args: [--port, "0", --tls-port, "6379", --tls-cert-file, /etc/tls/tls.crt, --tls-key-file, /etc/tls/tls.key, --tls-auth-clients, "no"]
          {{- end }}
          {{- include "redlock.restricted" . | nindent 10 }}
          ports:
            - {name: redis, containerPort: 6379}
          resources: {{ .Values.redis.resources | default dict | toJson }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: run, mountPath: /run/redis}
            - {name: redis, mountPath: /etc/redis, readOnly: true}
            - {name: redlock, mountPath: /etc/redlock, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /etc/tls, readOnly: true}
            {{- end }}
      volumes:
        - {{ include "redlock.volume" (list . "locker" "doctor") | indent 10 | trim }}
        - name: redis
          downwardAPI:
            items:
              - {path: redis.conf, fieldRef: {apiVersion: v1, fieldPath: "metadata.annotations['redlock/redis.conf']"}}
              - {path: start-node.sh, fieldRef: {apiVersion: v1, fieldPath: "metadata.annotations['redlock/start-node.sh']"}}
        - {name: run, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
        {{- with .Values.tls.secret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.persistence.size }}}}
  {{- end }}
