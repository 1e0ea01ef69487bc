# Three nodes in three zones, each a broker and a controller. For development: no TLS, no login.
#   docker compose -f deploy/compose.yaml up --build --wait
# Clients on the host use localhost:19092,localhost:29092,localhost:39092; containers in this
# project use zone-a:9092,zone-b:9092,zone-c:9092.
name: windtunnel

x-node: &node
  build: { context: .. }
  command: [brokerd, --config, /etc/windtunnel/server.properties, --cluster-id, "${CLUSTER_ID:-V2luZHR1bm5lbENvbXBvcw}"]
  configs:
    - { source: server, target: /etc/windtunnel/server.properties }
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9644/readyz"]
    interval: 2s
    retries: 30

services:
  zone-a:
    <<: *node
    environment:
      WINDTUNNEL_NODE_ID: "1"
      WINDTUNNEL_BROKER_RACK: a
      WINDTUNNEL_ADVERTISED_LISTENERS: INTERNAL://zone-a:9092,EXTERNAL://localhost:19092
    ports: ["127.0.0.1:19092:9094"]
    volumes: ["zone-a:/var/lib/windtunnel"]
  zone-b:
    <<: *node
    environment:
      WINDTUNNEL_NODE_ID: "2"
      WINDTUNNEL_BROKER_RACK: b
      WINDTUNNEL_ADVERTISED_LISTENERS: INTERNAL://zone-b:9092,EXTERNAL://localhost:29092
    ports: ["127.0.0.1:29092:9094"]
    volumes: ["zone-b:/var/lib/windtunnel"]
  zone-c:
    <<: *node
    environment:
      WINDTUNNEL_NODE_ID: "3"
      WINDTUNNEL_BROKER_RACK: c
      WINDTUNNEL_ADVERTISED_LISTENERS: INTERNAL://zone-c:9092,EXTERNAL://localhost:39092
    ports: ["127.0.0.1:39092:9094"]
    volumes: ["zone-c:/var/lib/windtunnel"]

configs:
  server:
    content: |
      process.roles=broker,controller
      controller.quorum.voters=1@zone-a:9093,2@zone-b:9093,3@zone-c:9093
      listeners=INTERNAL://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094,CONTROLLER://0.0.0.0:9093
      listener.security.protocol.map=INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      inter.broker.listener.name=INTERNAL
      controller.listener.names=CONTROLLER
      log.dirs=/var/lib/windtunnel/data
      default.replication.factor=3
      min.insync.replicas=2
      windtunnel.admin.listener=0.0.0.0:9644

volumes:
  zone-a:
  zone-b:
  zone-c:
