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

tls:
  # Null: a new installation gets TLS with certificates that the chart makes, and an upgrade keeps what it has.
  # True: TLS with the secrets below, unless the chart has made the certificates. `helm template` needs true or plaintext.
  enabled: null
  # If true, the servers may run without TLS. Everybody who can reach a pod is then an administrator.
  plaintext: false
  # If true, the chart makes a CA and the certificates, in the secrets RELEASE-tls-NAME. It never replaces or deletes them.
  # Null: true if tls.enabled is null in a new installation, or if that CA exists.
  generate: null
  # Each secret holds ca.crt, tls.crt and tls.key of one identity. A server's certificate must name its pods:
  # *.RELEASE-master.NAMESPACE.svc.cluster.local, or the same with -chunkserver.
  masterSecret: oncefs-master
  chunkserverSecret: oncefs-chunkserver
  # Its certificate names the service, RELEASE-gateway.NAMESPACE.svc.cluster.local.
  gatewaySecret: oncefs-gateway
  # The masters' pods use it to form the quorum, and to replace a master whose volume is lost.
  adminSecret: oncefs-admin

# The masters accept JWTs if you set the issuer and one source of keys. Other settings of oncefs.master.jwt go into env.
jwt:
  # If true, the masters follow the keys with which this Kubernetes cluster signs the tokens of service accounts.
  kubernetes: false
  # For another provider, a ConfigMap with the file jwks.json.
  configMap: ""
  issuer: ""
  audience: oncefs

# Spreads the pods over zones, and gives each its zone as its rack. An upgrade keeps whatever is null or empty here.
zones:
  # Null: true for a new installation, but false in `helm template`. Turning it on later moves replicas.
  enabled: null
  # The label of the nodes. Empty: topology.kubernetes.io/zone.
  label: ""
  # Where a pod reads that label: "pod", which needs Kubernetes 1.35, or "node", which needs a ClusterRole.
  # Empty: "pod" where that is possible.
  source: ""
  # "required" or "preferred": whether a server waits for a node in the zone with the fewest servers of its role.
  # Empty: "required", unless the volumes exist already.
  spread: ""
  # If true, Helm lists the nodes before it turns zones on, and fails if none has the label.
  checkNodes: true

serviceAccount:
  # If true, the chart creates the account RELEASE-ROLE for each role that gets none from the values below. If false, such
  # a role has the namespace's default account. Null: true for a new installation, but false in `helm template`.
  perRole: null
  # Either the name of an existing account, or the annotations of one to create, for example to map it to a cloud role.
  master: {name: "", annotations: {}}
  chunkserver: {name: "", annotations: {}}
  gateway: {name: "", annotations: {}}
  mirror: {name: "", annotations: {}}
  # One account that the masters and chunkservers share, unless they have a name or annotations above.
  create: false
  # Empty: the release's name if the account is created.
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
