# Three servers on ports 2181, 2182 and 2183 of this machine: docker compose --file examples/compose.yaml up
# It needs a clone of the repository, because the image is built from the sources.
x-server: &server # The first server builds the image for all.
  image: zoocheck
  pull_policy: never
  restart: unless-stopped
  environment:
    # Each server finds its id by its host name.
    ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    # Logs and snapshots are in the same volume. ZooKeeper's official image needs this line.
    ZOO_DATA_LOG_DIR: /data
    # Removes old snapshots and logs every hour.
    ZOO_AUTOPURGE_PURGEINTERVAL: "1"

services:
  zoo1:
    <<: *server
    build: ..
    hostname: zoo1
    ports: ["127.0.0.1:2181:2181"]
    volumes: [zoo1:/data]
  zoo2:
    <<: *server
    hostname: zoo2
    ports: ["127.0.0.1:2182:2181"]
    volumes: [zoo2:/data]
  zoo3:
    <<: *server
    hostname: zoo3
    ports: ["127.0.0.1:2183:2181"]
    volumes: [zoo3:/data]

volumes:
  zoo1:
  zoo2:
  zoo3:
