/** Servers that replicate or proxy through Services, and the commands of their clients. */

export const SERVERS = ["mysql", "redis", "mongo", "nginx"] as const;
export type Server = (typeof SERVERS)[number];
export const REPLICAS = 3;

const PORTS: Readonly<Record<Server, number>> = { mysql: 3306, redis: 6379, mongo: 27017, nginx: 80 };

/** The first pod of a server, through its ClusterIP Service and through the headless one. */
export const primaryHosts = (server: Server): string[] => [`${server}-primary`, `${server}-0.${server}`];

const NGINX_CONFIG = `server { listen 80; root /usr/share/nginx/html; location /proxy/ { proxy_pass http://nginx-primary/; } }`;

const CONTAINERS: Readonly<Record<Server | "shell", object>> = {
  mysql: {
    image: "mysql:8.4",
    env: [
      { name: "MYSQL_ALLOW_EMPTY_PASSWORD", value: "1" },
      { name: "INDEX", valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } },
    ],
    args: ["--server-id=1$(INDEX)", "--gtid-mode=ON", "--enforce-gtid-consistency=ON"],
    volumeMounts: [{ name: "data", mountPath: "/var/lib/mysql" }],
  },
  redis: {
    image: "redis:7",
    command: [
      "sh",
      "-c",
      `case $HOSTNAME in
        *-0) exec redis-server;;
        *-1) exec redis-server --replicaof redis-primary 6379;;
        *) exec redis-server --replicaof redis-0.redis 6379;;
      esac`,
    ],
  },
  mongo: {
    image: "mongo:7",
    args: ["--replSet", "rs", "--bind_ip_all"],
    volumeMounts: [{ name: "data", mountPath: "/data/db" }],
  },
  nginx: {
    image: "nginx:1.27",
    command: ["sh", "-c", `echo '${NGINX_CONFIG}' > /etc/nginx/conf.d/default.conf; exec nginx -g 'daemon off;'`],
  },
  shell: {
    image: "busybox",
    command: [
      "sh",
      "-c",
      "while true; do wget -qO /dev/null http://nginx/proxy/; nc -z redis-primary 6379; sleep 20; done",
    ],
  },
};

export const SERVICES = SERVERS.flatMap((server) =>
  [
    { name: server, clusterIP: "None", selector: { app: server } },
    { name: `${server}-primary`, selector: { "statefulset.kubernetes.io/pod-name": `${server}-0` } },
  ].map(({ name, ...spec }) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { ...spec, ports: [{ port: PORTS[server] }] },
  })),
);

export const STATEFUL_SETS = Object.entries(CONTAINERS).map(([app, container]) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: app, labels: { role: "server" } },
  spec: {
    serviceName: app,
    replicas: app === "shell" ? 1 : REPLICAS,
    podManagementPolicy: "Parallel",
    selector: { matchLabels: { app } },
    template: {
      metadata: { labels: { app } },
      spec: { terminationGracePeriodSeconds: 1, containers: [{ name: "main", ...container }] },
    },
    volumeClaimTemplates:
      "volumeMounts" in container
        ? [
            {
              metadata: { name: "data" },
              spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
            },
          ]
        : [],
  },
}));

/** A pod with a container for each client program. It outlives the servers. */
export const CLIENT = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "client" },
  spec: {
    selector: { matchLabels: { app: "client" } },
    template: {
      metadata: { labels: { app: "client" } },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: ["mysql:8.4", "redis:7", "mongo:7", "nginx:1.27", "busybox"].map((image) => ({
          name: image.split(":")[0],
          image,
          command: ["sleep", "infinity"],
        })),
      },
    },
  },
};

const members = Array.from({ length: REPLICAS }, (_, i) => ({ _id: i, host: `mongo-${i}.mongo:27017` }));

/** Commands that start replication. Their effect is stored in volumes. */
export const SETUP: readonly (readonly [pod: string, script: string])[] = [
  ["mysql-0", `mysql -e "CREATE DATABASE shop; CREATE TABLE shop.orders (item INT)"`],
  ...primaryHosts("mysql").map((host, i): [string, string] => [
    `mysql-${i + 1}`,
    `mysql -e "CHANGE REPLICATION SOURCE TO SOURCE_HOST='${host}', SOURCE_USER='root', SOURCE_AUTO_POSITION=1; START REPLICA"`,
  ]),
  ["mongo-0", `mongosh --quiet --eval 'rs.initiate(${JSON.stringify({ _id: "rs", members })})'`],
];

export interface ClientCommand {
  readonly server: Server;
  readonly container: string;
  /** `$1` is the host. */
  readonly script: string;
}

const command = (server: Server, script: string, container: string = server): ClientCommand => ({
  server,
  container,
  script,
});

/** These succeed on a healthy cluster. */
export const REQUESTS: readonly ClientCommand[] = [
  command("mysql", `mysql -h $1 -e "INSERT INTO shop.orders VALUES (1); SELECT COUNT(*) FROM shop.orders"`),
  command("redis", "redis-cli -h $1 incr visits"),
  command("mongo", `mongosh --quiet "mongodb://$1/shop?replicaSet=rs" --eval 'db.orders.insertOne({ item: 1 })'`),
  command("nginx", "curl -fsS http://$1/proxy/"),
  command("nginx", "wget -qO- http://$1/", "busybox"),
];

/** These keep a connection open, some of them for as long as the server runs. */
export const SESSIONS: readonly ClientCommand[] = [
  command("mysql", `(echo "BEGIN; INSERT INTO shop.orders VALUES (2);"; sleep 5; echo "COMMIT;") | mysql -h $1`),
  command("redis", "redis-cli -h $1 blpop empty 0"),
  command("mongo", `(echo "db.orders.countDocuments()"; sleep 5; echo "rs.status().ok") | mongosh --quiet --host $1`),
  command("nginx", "bash -c 'exec 3<>/dev/tcp/$0/80; cat <&3' $1"),
  command("nginx", `(printf 'GET /proxy/ HTTP/1.0\\r\\n'; sleep 5; printf '\\r\\n') | nc $1 80`, "busybox"),
  // the client stops reading, so buffers fill in both directions
  command("redis", `yes "echo $(seq -s- 2000)" | head -n 60 | nc $1 6379 | sleep 5`, "busybox"),
];
