# Five Redis nodes and an agent on one host. docs/operate/compose.md says how to use them.
#
#   docker compose up --wait                                  ends when locks can be taken
#   docker compose exec -T agent cat /run/agent/password      for clients of Redis, at 127.0.0.1:6380
#
# The nodes share their host's fate and its clock: they are one failure domain.
name: redlock

x-confined: &confined
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# A node has no health check: it answers PING long before it votes. `redlock probe` in the agent's container knows.
x-node: &node
  <<: *confined
  image: &redis ${REDIS_IMAGE:-redis:7.4.12-bookworm}
  user: ${NODE_USER:-redis}
  command: [sh, /start-node.sh]
  configs: [start-node.sh]
  tmpfs: [/tmp] # at other paths, Docker resets the mode to 755 when the container restarts
  environment: {RUN_DIR: /tmp}
  mem_limit: ${NODE_MEMORY:-0} # the script derives maxmemory from it
  networks: [nodes]
  restart: unless-stopped
  depends_on:
    setup: {condition: service_completed_successfully}

services:
  agent:
    <<: *confined
    image: ${AGENT_IMAGE:-redlock}
    build: {context: .., dockerfile: deploy/Dockerfile}
    command: agent --listen 0.0.0.0:6380 --client-password-file /run/agent/password --health 127.0.0.1:6381 --metrics 0.0.0.0:19638
    environment:
      REDLOCK_NODES: redis://locker@node1,redis://locker@node2,redis://locker@node3,redis://locker@node4,redis://locker@node5
      REDLOCK_PASSWORD_FILE: /run/logins/locker
    volumes: ["logins:/run/logins:ro", "agent-password:/run/agent:ro"]
    networks: [default, nodes]
    # Docker forwards the name of a stopped node to the upstream DNS server, whose answer would decide who receives the
    # password. Nothing listens at this address, so only the project's names resolve.
    dns: [127.0.0.1]
    dns_search: [.]
    dns_opt: ["timeout:1"] # older engines leave such a lookup unanswered
    ports: ["127.0.0.1:${AGENT_PORT:-6380}:6380"]
    restart: unless-stopped
    depends_on: [node1, node2, node3, node4, node5]
    healthcheck:
      test: [CMD, redlock, health, "127.0.0.1:6381"] # a majority votes
      interval: 2s
      start_period: 60s # nodes that have just started settle for 30 s

  # nocopy: the volume must not inherit the owner of the image's /etc/redis, or `setup` could not write to it.
  node1: {<<: *node, volumes: ["node1:/data", "node-settings:/etc/redis:ro,nocopy", "logins:/etc/redlock:ro"]}
  node2: {<<: *node, volumes: ["node2:/data", "node-settings:/etc/redis:ro,nocopy", "logins:/etc/redlock:ro"]}
  node3: {<<: *node, volumes: ["node3:/data", "node-settings:/etc/redis:ro,nocopy", "logins:/etc/redlock:ro"]}
  node4: {<<: *node, volumes: ["node4:/data", "node-settings:/etc/redis:ro,nocopy", "logins:/etc/redlock:ro"]}
  node5: {<<: *node, volumes: ["node5:/data", "node-settings:/etc/redis:ro,nocopy", "logins:/etc/redlock:ro"]}

  # Makes the passwords that are missing, and writes the nodes' settings. Then it ends.
  setup:
    <<: *confined
    image: *redis
    network_mode: none
    environment:
      AGENT_PASSWORD: ${AGENT_PASSWORD:-}
    volumes: ["logins:/run/logins", "agent-password:/run/agent", "node-settings:/run/node"]
    tmpfs: [/data] # instead of the image's volume, which would stay behind
    entrypoint:
      - sh
      - -euc
      - |
        write() { cat >"$$1.new" && sync "$$1.new" && mv "$$1.new" "$$1"; }
        [ -z "$$AGENT_PASSWORD" ] || printf '%s\n' "$$AGENT_PASSWORD" | write /run/agent/password
        for file in /run/logins/locker /run/logins/doctor /run/agent/password; do
          [ -s $$file ] || od -An -N24 -w24 -tx1 /dev/urandom | tr -d ' ' | write $$file
        done
        write /run/node/redis.conf <<END
        dir /data
        appendonly yes
        appendfsync always
        save ""
        maxmemory-policy noeviction
        aclfile /tmp/users.acl
        END

configs:
  start-node.sh: {file: helm/redlock/files/start-node.sh}

networks:
  nodes: {internal: true}

volumes:
  agent-password:
  logins:
  node-settings:
  node1:
  node2:
  node3:
  node4:
  node5:
