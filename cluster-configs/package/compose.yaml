# Three nodes on one machine. In the unpacked archive: docker compose up --wait
# Then open http://127.0.0.1:8081/. "docker compose down --volumes" also deletes all data.
name: rookery

x-program: &program
  build: .
  configs:
    - { source: cluster, target: /etc/rookery/cluster.json5 }

x-node: &node
  <<: *program
  restart: unless-stopped
  # A node moves its clients to the others before it ends.
  stop_grace_period: 5m
  depends_on:
    secrets: { condition: service_completed_successfully }

# Each container asks only its own node. "clusterctl status" would fail in all three while one node
# is away, and a tool that restarts unhealthy containers would then stop the majority.
x-health: &health
  interval: 10s
  start_period: 1m

services:
  # Creates the secrets that are missing, and ends.
  secrets:
    <<: *program
    entrypoint: [clusterctl, secrets, create]
    volumes: ["secrets:/var/lib/rookery/secrets"]
  # Founds the cluster if all nodes are empty. A container that has succeeded never tries again, so a
  # boot founds no other cluster while the volumes are missing. A new container does try, as after
  # "down" or with a new image. It stays afterwards, because a service that ends would fail
  # "docker compose up --wait".
  init:
    <<: *program
    restart: "no"
    init: true
    depends_on: [n1, n2, n3]
    entrypoint:
      - sh
      - -ec
      - |
        test -e /tmp/done || clusterctl cluster init --wait 120
        touch /tmp/done
        exec sleep infinity
    healthcheck: { <<: *health, start_period: 2m, test: [CMD, test, -e, /tmp/done] }
    volumes: ["secrets:/var/lib/rookery/secrets:ro"]
  n1:
    <<: *node
    command: [--node, "1"]
    healthcheck: { <<: *health, test: [CMD, clusterctl, node, ready, --node, "1"] }
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["n1:/var/lib/rookery", "secrets:/var/lib/rookery/secrets:ro"]
  n2:
    <<: *node
    command: [--node, "2"]
    healthcheck: { <<: *health, test: [CMD, clusterctl, node, ready, --node, "2"] }
    ports: ["127.0.0.1:8082:8082"]
    volumes: ["n2:/var/lib/rookery", "secrets:/var/lib/rookery/secrets:ro"]
  n3:
    <<: *node
    command: [--node, "3"]
    healthcheck: { <<: *health, test: [CMD, clusterctl, node, ready, --node, "3"] }
    ports: ["127.0.0.1:8083:8083"]
    volumes: ["n3:/var/lib/rookery", "secrets:/var/lib/rookery/secrets:ro"]

# The nodes trust this subnet. If your machine uses it already, change it here and below.
networks:
  default:
    ipam:
      config: [{ subnet: 10.208.81.0/28 }]

volumes:
  secrets:
  n1:
  n2:
  n3:

configs:
  cluster:
    content: |
      {
        cluster: "compose",
        stateDirectory: "/var/lib/rookery",
        secretDirectory: "/var/lib/rookery/secrets",
        nodes: [
          { id: 1, host: "n1", bindHost: "0.0.0.0", adminHost: "n1", peerPort: 7081,
            clientPort: 8081, adminPort: 9081, clientURL: "http://127.0.0.1:8081" },
          { id: 2, host: "n2", bindHost: "0.0.0.0", adminHost: "n2", peerPort: 7082,
            clientPort: 8082, adminPort: 9082, clientURL: "http://127.0.0.1:8082" },
          { id: 3, host: "n3", bindHost: "0.0.0.0", adminHost: "n3", peerPort: 7083,
            clientPort: 8083, adminPort: 9083, clientURL: "http://127.0.0.1:8083" },
        ],
        // Docker passes this machine's connections on from the gateway of the subnet above, and
        // Docker Desktop may do so from the second address.
        trustedNetworks: ["10.208.81.0/28", "192.168.65.1"],
        accounts: { directory: true, openRegistration: true },
      }
