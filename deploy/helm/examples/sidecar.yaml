# An application in any language locks with its Redis library through the socket /run/redlock/agent.sock.
#
# If the library cannot use a Unix socket, put a client password in a Secret, and mount it in both containers. Then start the
# agent with `--listen 127.0.0.1:6380 --client-password-file FILE`. Without a password it refuses to open a port, because
# anything that reaches the pod's loopback interface could free every lock.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      # The second label names the release whose Service lists this agent for Prometheus.
      labels: {app: shop, redlock/agent: redlock}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # With restartPolicy, the agent starts before the application and ends after it, so the last release gets through.
        - name: agent
          image: redlock
          imagePullPolicy: IfNotPresent
          restartPolicy: Always
          args: [agent, --listen, "unix:/run/redlock/agent.sock", --health, "0.0.0.0:8081", --metrics, "0.0.0.0:19638"]
          ports:
            - {name: redlock-metrics, containerPort: 19638}
          # The application starts when a majority votes. Without this probe, it would start at once and get errors till then.
          startupProbe:
            httpGet: {path: /ready, port: 8081}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /alive, port: 8081}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 20m, memory: 32Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: redlock, mountPath: /etc/redlock, readOnly: true}
            - {name: agent-socket, mountPath: /run/redlock}
      containers:
        - name: shop
          image: my-app:1
          command: [./shop]
          env:
            - {name: LOCKS_URL, value: "unix:///run/redlock/agent.sock"}
          resources:
            requests: {cpu: 20m, memory: 32Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: agent-socket, mountPath: /run/redlock, readOnly: true}
      volumes:
        - name: redlock
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: redlock}
              - secret: {name: redlock-passwords, items: [{key: locker, path: locker}]}
        # The socket belongs to the pod's fsGroup, so a container with another user can connect too.
        - {name: agent-socket, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
