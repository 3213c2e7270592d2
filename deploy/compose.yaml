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
  image: &redis ${REDIS_IMAGE:-redis:7.4-bookworm}
  user: redis
  command: [redis-server, /run/node/redis.conf]
  networks: [nodes]
  restart: unless-stopped
  depends_on:
    setup: {condition: service_completed_successfully}

services:
  agent:
    <<: *confined
    image: ${AGENT_IMAGE:-redlock}
    build: {context: .., dockerfile: deploy/Dockerfile}
    command: [agent, --listen, "0.0.0.0:6380", --client-password-file, /run/agent/password, --health, "127.0.0.1:6381"]
    environment:
      REDLOCK_NODES: redis://locker@node1,redis://locker@node2,redis://locker@node3,redis://locker@node4,redis://locker@node5
      REDLOCK_PASSWORD_FILE: /run/logins/locker
    volumes: ["logins:/run/logins:ro", "agent-password:/run/agent:ro"]
    networks: [default, nodes]
    ports: ["127.0.0.1:${AGENT_PORT:-6380}:6380"]
    restart: unless-stopped
    depends_on: [node1, node2, node3, node4, node5]
    healthcheck:
      test: [CMD, redlock, health, "127.0.0.1:6381"] # a majority votes
      interval: 2s
      start_period: 60s # nodes that have just started settle for 30 s

  node1: {<<: *node, volumes: ["node1:/data", "node-settings:/run/node:ro"]}
  node2: {<<: *node, volumes: ["node2:/data", "node-settings:/run/node:ro"]}
  node3: {<<: *node, volumes: ["node3:/data", "node-settings:/run/node:ro"]}
  node4: {<<: *node, volumes: ["node4:/data", "node-settings:/run/node:ro"]}
  node5: {<<: *node, volumes: ["node5:/data", "node-settings:/run/node:ro"]}

  # Makes the passwords that are missing, and writes the nodes' settings with their hashes. Then it ends.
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
        hashed() { tr -d '\n' <"/run/logins/$$1" | sha256sum | cut -c 1-64; }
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
        user default off ~* +@all
        user locker on #$$(hashed locker) resetkeys ~lock:* ~redlock:* resetchannels &redlock:line:* -@all +set +get +mget +del +psetex +pttl +pexpire +time +eval +evalsha +type +info +client|id +client|setname +client|kill +publish +hello +subscribe
        user doctor on #$$(hashed doctor) resetkeys ~lock:* ~redlock:* resetchannels -@all +get +mget +pttl +type +time +info +scan +config|get +acl|whoami +acl|dryrun
        END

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
