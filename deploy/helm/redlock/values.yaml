# docs/operate/kubernetes.md explains how to use the chart.

# All clients depend on the next five values, and on whether TLS is on. An upgrade cannot change them.
# The number of nodes. Five can lose one more while one restarts; three cannot.
nodes: 5
# The longest TTL of any lock, also through an agent, and the time for which a restarted node does not vote.
maxTtl: 30s
# The nodes refuse clients with another deployment name.
deployment: default
clusterDomain: cluster.local
# The prefix of all object names, called NAME below. The default is the release name, plus "-redlock" unless it contains "redlock".
fullnameOverride: ""

global:
  # The registry for every image whose repository does not name one.
  imageRegistry: ""
# Set to false to ignore global.imageRegistry, if a parent chart sets it only for its other subcharts.
useGlobalImageRegistry: true

# The image of deploy/Dockerfile, for the probe and the exporter. The default tag is the chart's appVersion.
image:
  repository: redlock
  tag: ""
  # A digest ("sha256:...") takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

redis:
  # It needs redis-server 7 or later, sh, awk, sed, and coreutils or BusyBox.
  image:
    repository: redis
    tag: 7.4.12-bookworm
    digest: ""
    pullPolicy: IfNotPresent
  # More lines for redis.conf, such as "maxclients 20000".
  extraConfig: ""
  # A CPU limit would delay votes. files/start-node.sh derives maxmemory from the memory limit, unless extraConfig sets it.
  resources:
    requests: {cpu: 100m, memory: 64Mi}

# These resources also apply to the short-lived pods of hooks and jobs.
probe:
  resources:
    requests: {cpu: 10m, memory: 16Mi}

# A Secret with the keys `locker` and `doctor`, and one password on each line. Without it, the chart generates one.
existingSecret: ""

tls:
  # A Secret with tls.crt, tls.key and ca.crt turns TLS on. The certificate is for *.NAME.NAMESPACE.svc.CLUSTERDOMAIN.
  secret: ""

# Without a volume, locks are still safe, but a restart of all nodes forgets the deployment's settings.
persistence:
  enabled: true
  size: 1Gi
  storageClass: ""

# The nodes always spread evenly over the hosts. With true, a node stays pending rather than share a host.
onePerHost: false
nodeSelector: {}
# Applies to the nodes only.
affinity: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# Labels for all objects and pods, except volume claims.
commonLabels: {}
# Where the platform assigns the ids, set these three to null.
podSecurityContext:
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532

# The nodes and the exporter need no permissions and mount no token.
serviceAccount:
  # With null, the account is created, but the pods of rendered manifests use it only if it has a name or annotations.
  create: null
  # The default is NAME, or the namespace's default account if create is false.
  name: ""
  annotations: {}

# Restricts incoming connections. Both lists contain NetworkPolicy peers.
networkPolicy:
  enabled: false
  # Who may connect to the nodes, besides the chart's own pods. The default is every pod in this namespace.
  clients:
    - podSelector: {}
  # Who may scrape the exporter. The default is every pod in the cluster.
  monitoring:
    - namespaceSelector: {}

exporter:
  # Runs `redlock exporter`, lists the agents in the Service NAME-agents, and stores the alerts in the ConfigMap NAME-alerts.
  enabled: false
  # Makes ServiceMonitors and a PrometheusRule instead of that ConfigMap.
  prometheusOperator: false
  # The labels by which your Prometheus selects them.
  labels: {}
  resources:
    requests: {cpu: 10m, memory: 32Mi}
