image:
  # Build the image from ops/deploy/container/Dockerfile, and push it to your registry.
  repository: oncefs
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterDomain: cluster.local

# Settings for all servers, as ONCEFS_... variables.
env:
  ONCEFS_LOG_FORMAT: json

# Each secret holds ca.crt, tls.crt and tls.key of one identity. A server's certificate must name its pods:
# *.RELEASE-master.NAMESPACE.svc.cluster.local, or the same with -chunkserver.
tls:
  enabled: false
  masterSecret: oncefs-master
  chunkserverSecret: oncefs-chunkserver
  # Its certificate names the service, RELEASE-gateway.NAMESPACE.svc.cluster.local.
  gatewaySecret: oncefs-gateway
  # The masters' pods use it to form the quorum, and to replace a master whose volume is lost.
  adminSecret: oncefs-admin

# If true, two masters, or two chunkservers, never share a node.
onePerNode: true

master:
  # 1, 3 or 5. It cannot be changed after the installation.
  replicas: 3
  storage: 20Gi
  storageClass: ""
  resources:
    requests: {cpu: 1, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []

chunkserver:
  # Decommission a chunkserver's disks before you lower this.
  replicas: 3
  # The number of volumes of each chunkserver. It cannot be changed after the installation.
  disks: 1
  storage: 100Gi
  storageClass: ""
  resources:
    requests: {cpu: 2, memory: 4Gi}
    limits: {memory: 4Gi}
  nodeSelector: {}
  tolerations: []

gateway:
  # S3 gateways. Create an access key before you raise this, because they do not start without one.
  replicas: 0
  serviceType: ClusterIP
  resources:
    requests: {cpu: 1, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
