# PostgreSQL, two masters and three nodes on one machine; docs/operate/containers.md says how to use it.
x-master: &master
  image: localhost/rota-master
  command: [rota-master, serve, --config, /etc/rota/master.conf, --name, "{host}"]
  environment: {XDG_CONFIG_HOME: /etc} # rota finds the admin's context in /etc/rota
  restart: unless-stopped # also until set-up has written the keys
  cap_drop: [ALL]

x-node: &node
  image: localhost/rota-node
  restart: unless-stopped
  cap_drop: [ALL]
  stop_grace_period: 90s # runs may finish

services:
  store:
    image: localhost/rota-postgres
    environment:
      POSTGRES_PASSWORD: ${STORE_PASSWORD:?write STORE_PASSWORD=letters-and-digits into .env}
    volumes: ["store:/var/lib/postgresql"]
    restart: unless-stopped

  set-up:
    image: localhost/rota-master
    command: [set-up]
    environment:
      STORE_URL: postgres://rota:${STORE_PASSWORD}@store/postgres
      XDG_CONFIG_HOME: /etc
    volumes: ["masters:/etc/rota", "nodes:/srv/for-nodes"]
    restart: on-failure # until the store answers

  m1:
    <<: *master
    hostname: m1
    ports: ["127.0.0.1:${M1_PORT:-8470}:8470"]
    volumes: ["masters:/etc/rota:ro", "m1:/var/lib/rota"]
  m2:
    <<: *master
    hostname: m2
    ports: ["127.0.0.1:${M2_PORT:-8480}:8470"]
    volumes: ["masters:/etc/rota:ro", "m2:/var/lib/rota"]

  n1:
    <<: *node
    hostname: n1
    ports: ["127.0.0.1:${N1_PORT:-8471}:8471"]
    volumes: ["nodes:/etc/rota:ro", "n1:/var/lib/rota"]
  n2:
    <<: *node
    hostname: n2
    ports: ["127.0.0.1:${N2_PORT:-8481}:8471"]
    volumes: ["nodes:/etc/rota:ro", "n2:/var/lib/rota"]
  n3:
    <<: *node
    hostname: n3
    ports: ["127.0.0.1:${N3_PORT:-8491}:8471"]
    volumes: ["nodes:/etc/rota:ro", "n3:/var/lib/rota"]

volumes: {store: {}, masters: {}, nodes: {}, m1: {}, m2: {}, n1: {}, n2: {}, n3: {}}
