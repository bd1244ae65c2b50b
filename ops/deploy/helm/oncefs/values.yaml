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

# The account of the masters and chunkservers, for example one that your cloud maps to a role.
serviceAccount:
  create: false
  # Empty: the release's name if the account is created, and otherwise the namespace's default account.
  name: ""
  annotations: {}

tiers:
  # A secret with the file tier-credentials, and with any CA file that it names.
  secret: ""

# The keys that encrypt cold chunks.
keys:
  # A secret with the file image-keys, or with vault-token and optionally vault-ca.crt. It need not exist yet.
  secret: ""
  vault:
    address: ""
    mount: transit
    namespace: ""
    # If true, Vault's certificate is verified with vault-ca.crt.
    privateCa: false

# The masters' continuous copy of the metadata.
archive:
  # s3://BUCKET/PREFIX, or empty for no archive.
  location: ""
  # Empty: Amazon S3.
  endpoint: ""
  region: us-east-1
  # A secret with the files archive-key and archive-credentials.
  secret: oncefs-archive

# The mirrors into this cluster. Remove an entry after its promotion.
mirrors: []
# - name: logs
#   from: east-1:9640,east-2:9640,east-3:9640
#   source: /logs
#   target: /logs
#   # For a secure source, a secret with one of its administrator's identities.
#   tlsSecret: east-admin
#   args: [--bandwidth, 50MB/s]
#   resources: {limits: {memory: 1Gi}}

# If true, two masters, or two chunkservers, never share a node.
onePerNode: true

master:
  # 1, 3 or 5. It cannot be changed after the installation.
  replicas: 3
  # If true, new pods start no master, so that you can restore the metadata in one of them.
  maintenance: false
  storage: 20Gi
  storageClass: ""
  resources:
    requests: {cpu: 1, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []

chunkserver:
  # To lower this, decommission the disks of the last pods, and name those pods in "decommissioned".
  replicas: 3
  decommissioned: []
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
