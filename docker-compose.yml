services:
  mockube:
    build: { context: ., target: simulated }
    init: true
    # the service's name is in the certificate, for other services
    command: ["up", "--host", "0.0.0.0", "--page-host", "0.0.0.0", "--state", "/state", "--san", "mockube",
      # Services are not published, because the host cannot reach the container's loopback
      "--environment", "local", "--no-publish-nodeports"]
    ports:
      - "127.0.0.1:6443:6443"
      - "127.0.0.1:6480:6480"
      - "127.0.0.1:10053:10053/tcp"
      - "127.0.0.1:10053:10053/udp"
    volumes:
      - state:/state
    healthcheck:
      test:
        - CMD
        - node
        - -e
        - "require('https').get({ host: '127.0.0.1', port: 6443, path: '/readyz', rejectUnauthorized: false }, (r) => process.exit(r.statusCode === 200 ? 0 : 1)).on('error', () => process.exit(1))"
      interval: 5s
      # generous, because each check starts Node, and `up --wait` gives up on a container that is unhealthy once
      timeout: 30s
      start_period: 60s
      retries: 3
    restart: unless-stopped
volumes:
  state:
