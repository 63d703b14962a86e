/** Simulated servers, each with a client that prints random values and times. */
interface App {
  readonly server: { readonly image: string; readonly [field: string]: unknown };
  readonly port: number;
  readonly dataPath: string;
  /** One round of the client, which runs in the server's image. */
  readonly request: string;
}

const env = (name: string, value: string) => [{ name, value }];
const execProbe = (...command: string[]) => ({ exec: { command }, periodSeconds: 20 });
const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

export const APPS: Readonly<Record<string, App>> = {
  redis: {
    server: { image: "redis:7", args: ["--appendonly", "yes"], readinessProbe: execProbe("redis-cli", "ping") },
    port: 6379,
    dataPath: "/data",
    request: "redis-cli -h redis sadd set $RANDOM $RANDOM; redis-cli -h redis spop set",
  },
  postgres: {
    server: {
      image: "postgres:16",
      env: [...env("POSTGRES_HOST_AUTH_METHOD", "trust"), ...env("PGDATA", "/data/pg")],
      readinessProbe: execProbe("pg_isready"),
    },
    port: 5432,
    dataPath: "/data",
    request: "psql -h postgres -U postgres -c 'select random(), now()'",
  },
  mysql: {
    server: {
      image: "mysql:8.4",
      env: env("MYSQL_ALLOW_EMPTY_PASSWORD", "1"),
      livenessProbe: { tcpSocket: { port: 3306 } },
    },
    port: 3306,
    dataPath: "/var/lib/mysql",
    request: "mysql -h mysql -e 'select uuid(), rand()'",
  },
  mongo: {
    server: { image: "mongo:7" },
    port: 27017,
    dataPath: "/data/db",
    request: "mongosh --quiet --host mongo --eval 'db.items.insertOne({})'",
  },
  site: {
    server: {
      image: "nginx:1.27",
      lifecycle: { postStart: { exec: { command: ["sh", "-c", "mktemp > /usr/share/nginx/html/index.html"] } } },
      readinessProbe: { httpGet: { port: 80, path: "/index.html" }, periodSeconds: 20 },
    },
    port: 80,
    dataPath: "/usr/share/nginx/html",
    request: "curl -sS -m 5 site | gzip | gunzip; i=0; while [ $i -lt 2000 ]; do i=$((i+1)); done",
  },
  // Without a password, the server crashes at once.
  broken: { server: { image: "postgres:16" }, port: 5432, dataPath: "/data", request: "pg_isready -h broken" },
  operator: {
    server: { image: "nginx:1.27" },
    port: 80,
    dataPath: "/data",
    request: `curl -sS -m 5 --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" \
      -H "Content-Type: application/json" -d '{"metadata": {"generateName": "note-"}}' \
      https://kubernetes.default.svc/api/v1/namespaces/default/configmaps`,
  },
};

export function serverManifests(name: string): object[] {
  const { server, port, dataPath } = APPS[name];
  const metadata = { name };
  const labels = { app: name };
  const volumeMounts = [
    { name: "data", mountPath: dataPath, subPath: "data" },
    ...(dataPath === "/data" ? [] : [{ name: "data", mountPath: "/data", subPath: "other" }]),
    { name: "scratch", mountPath: "/scratch" },
    { name: "seed", mountPath: "/docker-entrypoint-initdb.d" },
  ];
  const pod = {
    containers: [{ name: "main", ...server, volumeMounts }],
    volumes: [
      { name: "scratch", emptyDir: {} },
      { name: "seed", configMap: { name: "seed" } },
    ],
  };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
  };
  const seed = `CREATE DATABASE shop; ${"SELECT 1; ".repeat(30)}`;
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "seed" }, data: { "seed.sql": seed } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port }] } },
    { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec },
  ];
}

export function clientManifests(name: string, number: number): object[] {
  const { server, request } = APPS[name];
  const command = ["bash", "-c", `for round in 1 2 3 4; do date; ${request}; sleep $((RANDOM % 20)); done`];
  const pod = { restartPolicy: "Never", containers: [{ name: "main", image: server.image, command }] };
  return [
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "RoleBinding",
      metadata: { name: "clients" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "edit" },
      subjects: [{ kind: "ServiceAccount", name: "default", namespace: "default" }],
    },
    {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: `${name}-client-${number}` },
      spec: { parallelism: 2, activeDeadlineSeconds: 120, template: { spec: pod } },
    },
  ];
}
