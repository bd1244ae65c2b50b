# An example configuration. Replace the targets with the admin HTTP addresses of your servers.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [alerts.yml]

# On a secure cluster, add these lines to each job, with any identity of the cluster:
#   scheme: https
#   tls_config: {ca_file: ca.crt, cert_file: tls.crt, key_file: tls.key}
scrape_configs:
  - job_name: oncefs-master
    static_configs:
      - targets: ["host1:9642", "host2:9642", "host3:9642"]
        labels: {cluster: prod}

  - job_name: oncefs-chunkserver
    static_configs:
      - targets: ["host1:9652", "host2:9652", "host3:9652"]
        labels: {cluster: prod}

  - job_name: oncefs-gateway
    static_configs:
      - targets: ["host1:9602"]
        labels: {cluster: prod}
