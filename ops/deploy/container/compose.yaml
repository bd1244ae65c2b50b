# Three masters and three chunkservers on one machine, without TLS. In the unpacked release:
#   docker compose -f ops/deploy/container/compose.yaml up --detach --wait
#   docker compose -f ops/deploy/container/compose.yaml exec master1 oncefs cluster health
# The S3 gateway needs an access key before it starts:
#   docker compose -f ops/deploy/container/compose.yaml exec master1 oncefs access-key create me
#   docker compose -f ops/deploy/container/compose.yaml up --detach --wait gateway
name: oncefs

x-server: &server
  build:
    context: ../../..
    dockerfile: ops/deploy/container/Dockerfile
  environment:
    ONCEFS_MASTERS: master1:9640,master2:9640,master3:9640
    # Every container on this network, and every user of this machine, is an administrator.
    ONCEFS_PLAINTEXT: "true"
  restart: unless-stopped
  stop_grace_period: 1m
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits:
    nofile: 65536

x-master: &master
  <<: *server
  command: [master]
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/9642 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP.* 200' <&3
    interval: 5s
    start_period: 2m

x-chunkserver: &chunkserver
  <<: *server
  command: [chunkserver]
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/9652 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP.* 200' <&3
    interval: 5s
    start_period: 2m

services:
  master1:
    <<: *master
    hostname: master1
    volumes: ["master1:/data"]
  master2:
    <<: *master
    hostname: master2
    volumes: ["master2:/data"]
  master3:
    <<: *master
    hostname: master3
    volumes: ["master3:/data"]
  chunkserver1:
    <<: *chunkserver
    hostname: chunkserver1
    volumes: ["chunkserver1:/data"]
  chunkserver2:
    <<: *chunkserver
    hostname: chunkserver2
    volumes: ["chunkserver2:/data"]
  chunkserver3:
    <<: *chunkserver
    hostname: chunkserver3
    volumes: ["chunkserver3:/data"]
  gateway:
    <<: *server
    command: [gateway]
    hostname: gateway
    profiles: [s3]
    ports: ["127.0.0.1:9600:9600", "127.0.0.1:9601:9601"]
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/9602 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP.* 200' <&3
      interval: 5s
      start_period: 2m

volumes:
  master1:
  master2:
  master3:
  chunkserver1:
  chunkserver2:
  chunkserver3:
