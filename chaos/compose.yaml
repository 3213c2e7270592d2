# Five independent Redis masters with fixed addresses on a network of their own that leads nowhere else, each with a
# replica that stands by until it is attached (a failover), and three Sentinels that wait for a scenario of theirs.
#
# chaos/up, chaos/down and chaos/run set the variables: the image, the user who owns the data, the directory of data (one
# for each server, with its redis.conf), the project's name and the network's first three numbers. A server that was
# killed stays down until somebody starts it.
version: "3.7"

x-server: &server
  image: ${REDLOCK_CHAOS_IMAGE}
  user: ${REDLOCK_CHAOS_USER}
  command: ["redis-server", "/data/redis.conf"]
  environment:
    LD_PRELOAD: ${REDLOCK_CHAOS_PRELOAD}
    REDLOCK_CLOCK_FILE: /data/clock
  restart: "no"
  stop_grace_period: 1s
  logging: {driver: "none"}

services:
  node-1:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-node-1
    volumes: ["${REDLOCK_CHAOS_DATA}/node-1:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.11"}}
  node-2:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-node-2
    volumes: ["${REDLOCK_CHAOS_DATA}/node-2:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.12"}}
  node-3:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-node-3
    volumes: ["${REDLOCK_CHAOS_DATA}/node-3:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.13"}}
  node-4:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-node-4
    volumes: ["${REDLOCK_CHAOS_DATA}/node-4:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.14"}}
  node-5:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-node-5
    volumes: ["${REDLOCK_CHAOS_DATA}/node-5:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.15"}}
  replica-1:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-replica-1
    volumes: ["${REDLOCK_CHAOS_DATA}/replica-1:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.21"}}
  replica-2:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-replica-2
    volumes: ["${REDLOCK_CHAOS_DATA}/replica-2:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.22"}}
  replica-3:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-replica-3
    volumes: ["${REDLOCK_CHAOS_DATA}/replica-3:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.23"}}
  replica-4:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-replica-4
    volumes: ["${REDLOCK_CHAOS_DATA}/replica-4:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.24"}}
  replica-5:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-replica-5
    volumes: ["${REDLOCK_CHAOS_DATA}/replica-5:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.25"}}
  sentinel-1:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-sentinel-1
    volumes: ["${REDLOCK_CHAOS_DATA}/sentinel-1:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.31"}}
    command: ["redis-server", "/data/redis.conf", "--sentinel"]
  sentinel-2:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-sentinel-2
    volumes: ["${REDLOCK_CHAOS_DATA}/sentinel-2:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.32"}}
    command: ["redis-server", "/data/redis.conf", "--sentinel"]
  sentinel-3:
    <<: *server
    container_name: ${REDLOCK_CHAOS_PROJECT}-sentinel-3
    volumes: ["${REDLOCK_CHAOS_DATA}/sentinel-3:/data", "${REDLOCK_CHAOS_DATA}/shim:/shim:ro"]
    networks: {lock: {ipv4_address: "${REDLOCK_CHAOS_NET}.33"}}
    command: ["redis-server", "/data/redis.conf", "--sentinel"]

networks:
  lock:
    internal: true
    driver: bridge
    ipam: {config: [{subnet: "${REDLOCK_CHAOS_NET}.0/24"}]}
