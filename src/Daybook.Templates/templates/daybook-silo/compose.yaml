# Three silos at http://localhost:5001 to 5003, and their servers. See README.md.
name: app-1

x-silo: &silo
  build: .
  environment:
    ZooKeeper: zookeeper:2181
    ConnectionStrings__ReadModels: Host=postgres;Database=daybook;Username=daybook;Password=${POSTGRES_PASSWORD:?set it in .env}
    Daybook__AllowAnonymous: ${ALLOW_ANONYMOUS:-false}
    OTEL_EXPORTER_OTLP_ENDPOINT: ${OTEL_EXPORTER_OTLP_ENDPOINT:-}
    OTEL_SERVICE_NAME: app-1
  depends_on:
    postgres: { condition: service_healthy }
    bookie-2: { condition: service_healthy }
    bookie-3: { condition: service_healthy }
  # A silo that the others have declared dead exits.
  restart: unless-stopped
  # The host takes up to 30 seconds to finish its requests and hand its partitions over.
  stop_grace_period: 45s

# The image writes each BK_ variable into bk_server.conf.
x-bookkeeper: &bookkeeper
  BK_zkServers: zookeeper:2181
  BK_metadataServiceUri: zk+hierarchical://zookeeper:2181/ledgers
  BK_DATA_DIR: /opt/bookkeeper/data
  # Without this line, the journal is in /tmp and is lost with the container.
  BK_journalDirectories: /opt/bookkeeper/data/journal
  BK_ledgerDirectories: /opt/bookkeeper/data/ledgers
  BK_journalSyncData: "true"
  # The admin API can delete ledgers, and has no authentication.
  BK_httpServerEnabled: "false"
  # Autorecovery gives a restarting bookie this many seconds before it copies its entries to the others.
  BK_lostBookieRecoveryDelay: "300"
  BOOKIE_MEM_OPTS: -Xms128m -Xmx512m -XX:MaxDirectMemorySize=512m

x-bookie: &bookie
  image: apache/bookkeeper:4.17.4
  # The first bookie creates the cluster's metadata.
  depends_on:
    bookie-1: { condition: service_healthy }
  restart: unless-stopped
  # The port opens before the journal is replayed, so this sends a request (GET_BOOKIE_INFO) and waits for a response.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - |
        exec 3<>/dev/tcp/127.0.0.1/3181 &&
        printf '\x00\x00\x00\x0b\x0a\x06\x08\x03\x10\x08\x18\x01\xca\x06\x00' >&3 &&
        read -r -n 1 -t 4 <&3
    interval: 5s
    retries: 60

services:
  silo-1:
    <<: *silo
    ports: ["127.0.0.1:5001:8080"]

  silo-2:
    <<: *silo
    ports: ["127.0.0.1:5002:8080"]

  silo-3:
    <<: *silo
    ports: ["127.0.0.1:5003:8080"]

  zookeeper:
    image: zookeeper:3.9.3
    environment:
      ZOO_TICK_TIME: "1000"
      ZOO_AUTOPURGE_PURGEINTERVAL: "1"
      ZOO_ADMINSERVER_ENABLED: "false"
    volumes: ["zookeeper:/data", "zookeeper-log:/datalog"]
    restart: unless-stopped

  # Ledgers refer to a bookie by its advertised address, so it must not change.
  bookie-1:
    <<: *bookie
    depends_on: [zookeeper]
    environment:
      <<: *bookkeeper
      BK_advertisedAddress: bookie-1
    volumes: ["bookie-1:/opt/bookkeeper/data"]

  bookie-2:
    <<: *bookie
    environment:
      <<: *bookkeeper
      BK_advertisedAddress: bookie-2
    volumes: ["bookie-2:/opt/bookkeeper/data"]

  bookie-3:
    <<: *bookie
    environment:
      <<: *bookkeeper
      BK_advertisedAddress: bookie-3
    volumes: ["bookie-3:/opt/bookkeeper/data"]

  bookie-4:
    <<: *bookie
    environment:
      <<: *bookkeeper
      BK_advertisedAddress: bookie-4
    volumes: ["bookie-4:/opt/bookkeeper/data"]

  autorecovery:
    <<: *bookie
    command: ["/opt/bookkeeper/bin/bookkeeper", "autorecovery"]
    environment: *bookkeeper
    healthcheck:
      disable: true

  postgres:
    image: postgres:18
    environment:
      POSTGRES_USER: daybook
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
    volumes: ["postgres:/var/lib/postgresql"]
    restart: unless-stopped
    healthcheck:
      test: ["CMD", "pg_isready", "--host", "127.0.0.1", "--username", "daybook"]
      interval: 2s
      retries: 30

volumes:
  postgres:
  zookeeper:
  zookeeper-log:
  bookie-1:
  bookie-2:
  bookie-3:
  bookie-4:
