# An application in any language locks with its Redis library at 127.0.0.1:6380.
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
          args: [agent, --health, "0.0.0.0:8081", --metrics, "0.0.0.0:19638"]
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
      containers:
        - name: shop
          image: my-app:1
          command: [./shop]
          env:
            - {name: LOCKS_URL, value: "redis://127.0.0.1:6380"}
          resources:
            requests: {cpu: 20m, memory: 32Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        - name: redlock
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: redlock}
              - secret: {name: redlock-passwords, items: [{key: locker, path: locker}]}
