# PostgreSQL, the portal and three agents that share the virtual address 172.28.0.100.
#   docker compose up --build -d
#   docker compose logs setup                                  prints a sign-in link that works once
#   docker compose exec node3 curl -sS http://172.28.0.100/    prints the node that has the address, once the agents have started
#   docker compose kill node1                                  the address moves to node2
#   docker compose down                                        keeps the data; with -v, deletes it
#   docker compose up -d
# A backup is the dump and the sealing key:
#   docker compose exec portal dotnet ClusterPortal.Server.dll backup /tmp/portal.dump
#   docker compose cp portal:/tmp/portal.dump . && docker compose cp portal:/keys/sealing.key .
services:
  postgres:
    image: postgres:17 # keep pg_dump in portal.Dockerfile at the same major version
    environment:
      POSTGRES_USER: portal
      POSTGRES_DB: portal
      POSTGRES_PASSWORD: ${PORTAL_DB_PASSWORD:-portal}
    volumes: [database:/var/lib/postgresql/data]
    networks: [back]
    healthcheck:
      # Over TCP: while the image creates the database, a temporary server answers on the Unix socket.
      test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U portal -d portal]
      interval: 30s
      timeout: 20s
      start_period: 5m

  portal:
    build: { context: ., dockerfile: build/compose/portal.Dockerfile }
    image: clusterportal
    environment:
      # All containers share the CPUs. With the default of 3 s, connections that time out and retry can keep a slow machine overloaded.
      ConnectionStrings__Portal: Host=postgres;Database=portal;Username=portal;Password=${PORTAL_DB_PASSWORD:-portal};Timeout=30
      SealingKey: /keys/sealing.key # on its own volume: the database does not open without it, and must not contain it
      Bootstrap__TokenFile: /bootstrap/token
    volumes: [keys:/keys, bootstrap:/bootstrap]
    ports: ["127.0.0.1:5080:5080"]
    networks: [back, cluster]
    depends_on:
      postgres: { condition: service_healthy }

  setup:
    image: clusterportal
    pull_policy: never # built here: no registry has it
    entrypoint: [bash, /compose/setup.sh]
    healthcheck: { disable: true }
    volumes: [bootstrap:/bootstrap, ./build/compose:/compose:ro]
    networks: [back]
    depends_on:
      portal: { condition: service_healthy }

  node1:
    <<: &node
      image: clusterportal-agent
      pull_policy: never
      environment:
        PORTAL: http://portal:5080
        # For a virtual service that you add. Without ip_vs, or under rootless Docker, failover then works, but nothing is balanced.
        CLUSTERPORTAL_SIMULATE_IPVS: "1"
      cap_add: [NET_ADMIN, NET_RAW, NET_BIND_SERVICE]
      depends_on:
        setup: { condition: service_completed_successfully }
    # Only here: Compose builds in parallel, and a second export of the same tag fails.
    build: { context: ., dockerfile: build/compose/agent.Dockerfile }
    hostname: node1
    volumes: [node1:/var/lib/clusterportal-agent, bootstrap:/bootstrap:ro]
    networks: { cluster: { ipv4_address: 172.28.0.11 } }

  node2:
    <<: *node
    hostname: node2
    volumes: [node2:/var/lib/clusterportal-agent, bootstrap:/bootstrap:ro]
    networks: { cluster: { ipv4_address: 172.28.0.12 } }

  node3:
    <<: *node
    hostname: node3
    volumes: [node3:/var/lib/clusterportal-agent, bootstrap:/bootstrap:ro]
    networks: { cluster: { ipv4_address: 172.28.0.13 } }

networks:
  back: {}
  cluster:
    ipam: { config: [{ subnet: 172.28.0.0/24 }] }

volumes: { database: {}, keys: {}, bootstrap: {}, node1: {}, node2: {}, node3: {} }
