# A cluster whose pods run real images. docs/installation.md#run-in-docker says what its privileges allow.
name: mockube-real-images
services:
  mockube:
    build: { context: .., target: real-images }
    init: true
    command:
      - up
      - --real-images=*
      - --environment=kind
      - --host=0.0.0.0
      - --page-host=0.0.0.0
      - --san=mockube
      # the same ports as on the host, because the kubeconfig and the web UI's link name them
      - --port=6444
      - --page-port=6481
      - --dns-port=10054
    ports:
      - "127.0.0.1:6444:6444"
      - "127.0.0.1:6481:6481"
      - "127.0.0.1:10054:10054/tcp"
      - "127.0.0.1:10054:10054/udp"
    cap_drop: [ALL]
    # for newuidmap and newgidmap, which give pods their users
    cap_add: [SETUID, SETGID]
    security_opt:
      # to create namespaces
      - seccomp=unconfined
      # to create user namespaces, and mount inside them
      - apparmor=unconfined
      # to give each pod its own /proc and network settings
      - systempaths=unconfined
    volumes:
      - state:/state
      - images:/home/node
    # Podman records process IDs and mounts here, which must not outlive the container's processes
    tmpfs: ["/tmp:exec,mode=1777"]
    # longer than --shutdown-seconds, so that databases can save
    stop_grace_period: 2m
volumes:
  state:
  images:
