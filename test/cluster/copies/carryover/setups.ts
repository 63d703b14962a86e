/** Generates what a `before` hook could leave in a cluster. Each setup has pods of its own. */
import { expect } from "vitest";
import type { Cluster } from "../../../../cluster/index.js";
import { seededRandom } from "../../../../cluster/randomness/random.js";
import { waitFor } from "../../../support/wait-for.js";
import { MYSQL, object, pod, script, sh, statusOf, storedPod } from "./support.js";

export interface Setup {
  readonly name: string;
  readonly objects: readonly object[];
  /** Set if its pod never becomes ready. */
  readonly isFailing?: true;
  change?(cluster: Cluster): Promise<unknown>;
  /** A write that can be the first request to a copy, and must not reach the running container. */
  write?(cluster: Cluster): Promise<unknown>;
  observe(cluster: Cluster): Promise<string>;
  /** What the origin shows. It proves that the change has worked. */
  readonly expected?: string | RegExp;
  /** What `observe` shows once the container has really restarted. */
  readonly afterRestart?: string | RegExp;
  /** Set if the observation changes with time, so that only the manual clock can compare it. */
  readonly isTimed?: true;
}

type Pick = <T>(choices: readonly T[]) => T;
type Generator = (name: string, pick: Pick) => Setup;

/** A deferred program, a program that runs at once, and a placeholder. */
const BOXES = [
  { image: "busybox:1.36", command: ["sleep", "inf"] },
  script("mkdir /tmp/own; while sleep 60; do :; done"),
  { image: "nginx:1.27" },
  { image: "example.com/unknown:1" },
];

function colorSource(name: string, pick: Pick) {
  const isSecret = pick([true, false]);
  const create = (COLOR: string) =>
    isSecret ? object("Secret", name, { stringData: { COLOR } }) : object("ConfigMap", name, { data: { COLOR } });
  const paint = (color: string) => (cluster: Cluster) => cluster.apply(create(color));
  // The edit comes before the copy, or is the first write to it.
  const edits = { change: pick([paint("red"), undefined]), write: paint("red") };
  return { isSecret, source: create("blue"), edits };
}

const variables: Generator = (name, pick) => {
  const { isSecret, source, edits } = colorSource(name, pick);
  const reference = pick([
    { envFrom: [{ [isSecret ? "secretRef" : "configMapRef"]: { name } }] },
    {
      env: [{ name: "COLOR", valueFrom: { [isSecret ? "secretKeyRef" : "configMapKeyRef"]: { name, key: "COLOR" } } }],
    },
  ]);
  const objects = [source, pod(name, { ...pick(BOXES), ...reference })];
  const observe = (cluster: Cluster) => sh(cluster, name, "printenv COLOR");
  return { name, objects, ...edits, observe, expected: "blue", afterRestart: "red" };
};

const commandArguments: Generator = (name, pick) => {
  const { isSecret, source, edits } = colorSource(name, pick);
  const envFrom = [{ [isSecret ? "secretRef" : "configMapRef"]: { name } }];
  const objects = [source, pod(name, { ...script("echo $(COLOR) > /tmp/color; sleep inf"), envFrom })];
  const observe = (cluster: Cluster) => sh(cluster, name, "cat /tmp/color");
  return { name, objects, ...edits, observe, expected: "blue", afterRestart: "red" };
};

const subPath: Generator = (name, pick) => {
  const { isSecret, source, edits } = colorSource(name, pick);
  const volumes = [{ name: "color", ...(isSecret ? { secret: { secretName: name } } : { configMap: { name } }) }];
  const volumeMounts = [
    { name: "color", mountPath: "/color", subPath: "COLOR" },
    { name: "color", mountPath: "/live" },
  ];
  const objects = [source, pod(name, { ...pick(BOXES), volumeMounts }, { volumes })];
  const observe = (cluster: Cluster) => sh(cluster, name, "cat /color /live/COLOR");
  return { name, objects, ...edits, observe, expected: "bluered", afterRestart: "redred" };
};

const downwardApi: Generator = (name, pick) => {
  const env = [
    { name: "APP", valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } },
    { name: "CPU", valueFrom: { resourceFieldRef: { resource: "requests.cpu", divisor: "1m" } } },
  ];
  const resources = (cpu: string) => ({ requests: { cpu } });
  return {
    name,
    objects: [pod(name, { ...pick(BOXES), env, resources: resources("10m") })],
    async change(cluster) {
      await cluster.patch(`pod/${name}`, { metadata: { labels: { app: "other" } } });
      const containers = [{ name: "main", resources: resources("20m") }];
      await cluster.patch(`pod/${name}`, { spec: { containers } }, { subresource: "resize", type: "strategic" });
      await cluster.apply(object("Service", name, { spec: { ports: [{ port: 80 }] } }));
      await cluster.wait(`pod/${name}`, (got) => got.status?.containerStatuses?.[0].resources?.requests?.cpu === "20m");
    },
    observe: (cluster) => sh(cluster, name, `echo $APP $CPU; env | grep -ci ^${name}_SERVICE_HOST`),
    expected: `${name} 10 0`,
    afterRestart: "other 20 1",
  };
};

const token: Generator = (name, pick) => {
  const read = (cluster: Cluster) => sh(cluster, name, "cat /var/run/secrets/kubernetes.io/serviceaccount/token");
  return { name, objects: [pod(name, pick(BOXES))], change: read, observe: read, expected: /^ey/ };
};

const FILE_CHANGES = [
  "echo new > /tmp/w/a",
  "echo more >> /tmp/w/a",
  "mkdir -p /tmp/w/d/e; echo deep > /tmp/w/d/e/f",
  "mv /tmp/w/d /tmp/w/moved",
  "mv /tmp/w/a /tmp/w/b",
  "rm -rf /tmp/w/a /tmp/w/d",
  "ln -s a /tmp/w/link",
  "ln /tmp/w/a /tmp/w/hard",
  "chmod 600 /tmp/w/a /etc/passwd",
  "chown 7:8 /tmp/w/a",
  "rm /etc/group",
  "echo shared > /dev/shm/s",
  "echo bye > /dev/termination-log",
];
const LIST_FILES = `find /tmp/w /dev/shm /etc/passwd /etc/group /dev/termination-log | sort | while read -r path; do
  stat -c '%n %F %a %u:%g' $path; if [ -f $path ]; then md5sum < $path; stat -c %h $path; fi; done`;

const files: Generator = (name, pick) => {
  const changes = Array.from({ length: pick([1, 4, 8]) }, () => pick(FILE_CHANGES));
  return {
    name,
    objects: [pod(name, pick(BOXES))],
    async change(cluster) {
      for (const text of ["mkdir /tmp/w; echo first > /tmp/w/a", ...changes]) await sh(cluster, name, text);
    },
    observe: (cluster) => sh(cluster, name, LIST_FILES),
    expected: /\/tmp\/w directory/,
    afterRestart: /\/tmp\/w'?: No such file/,
  };
};

/** The command writes the page before it listens, so the client's page must come back after that. */
const page: Generator = (name, pick) => {
  const [server, folder] = pick([
    [{ image: "nginx:1.27" }, "/usr/share/nginx/html"],
    [script("sleep 0.1; mkdir /www; echo own > /www/index.html; exec httpd -f -h /www"), "/www"],
  ] as const);
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
  return {
    name,
    objects: [pod(name, { ...server, readinessProbe }), object("Service", name, serviceOf(name))],
    change: (cluster) => sh(cluster, name, `echo client > ${folder}/index.html`),
    observe: (cluster) => fetchText(cluster, name),
    expected: "client",
    afterRestart: /^own|nginx/,
  };
};

const serviceOf = (app: string) => ({
  spec: { selector: { app }, publishNotReadyAddresses: true, ports: [{ port: 80 }] },
});
const fetchText = async (cluster: Cluster, name: string) =>
  (await (await cluster.fetch(`http://${name}`)).text()).trim();

const consumedFile: Generator = (name) => ({
  name,
  objects: [storedPod(name, script("while sleep 0.1; do if rm /tmp/go; then echo x >> /data/done; fi; done"), "/data")],
  async change(cluster) {
    await sh(cluster, name, "touch /tmp/go");
    await waitFor(async () => {
      if ("advance" in cluster.clock) await cluster.time.advance(100);
      expect(await sh(cluster, name, "cat /data/done")).toBe("x");
    });
  },
  observe: (cluster) => sh(cluster, name, "cat /data/done; ls /tmp/go"),
  expected: /^x ls.*No such file/,
});

const nginxReload: Generator = (name, pick) => {
  const answer = (text: string) => `echo 'server { listen 80; return 200 ${text}; }' > /etc/nginx/conf.d/default.conf`;
  const laterEdit = pick([":", answer("unloaded"), "echo broken > /etc/nginx/conf.d/default.conf"]);
  return {
    name,
    objects: [pod(name, { image: "nginx:1.27" }), object("Service", name, serviceOf(name))],
    async change(cluster) {
      await sh(cluster, name, `${answer("loaded")}; nginx -s reload`);
      await waitFor(async () => expect(await fetchText(cluster, name)).toBe("loaded"));
      await sh(cluster, name, laterEdit);
    },
    observe: (cluster) => fetchText(cluster, name),
    expected: "loaded",
    afterRestart: /Welcome to nginx/,
  };
};

/** Each reads a number from a ConfigMap at its start. */
const CONFIGURED_SERVERS = [
  {
    container: { image: "nginx:1.27" },
    paths: ["/data", "/etc/nginx/conf.d"],
    data: (n: number) => ({ "default.conf": `server { listen 80; return 200 ${n}; }` }),
    ask: "curl -s localhost",
  },
  {
    container: { image: "httpd:2.4-alpine" },
    paths: ["/data", "/usr/local/apache2/conf"],
    data: (n: number) => ({ "httpd.conf": `Include extra.conf\nListen ${n}\n` }),
    ask: "for port in 1111 2222; do nc -z localhost $port && echo $port; done",
  },
  {
    container: { image: "redis:7", args: ["/config/redis.conf"] },
    paths: ["/data", "/config"],
    data: (n: number) => ({ "redis.conf": `timeout ${n}` }),
    ask: "redis-cli config get timeout | tail -1",
  },
  {
    container: MYSQL,
    paths: ["/var/lib/mysql", "/etc/mysql/conf.d"],
    data: (n: number) => ({ "my.cnf": `[mysqld]\nserver_id=${n}\n` }),
    ask: "mysql -Ne 'select @@server_id'",
  },
  {
    container: {
      image: "postgres:16",
      args: ["-c", "config_file=/config/postgresql.conf"],
      env: [{ name: "POSTGRES_PASSWORD", value: "x" }],
    },
    paths: ["/var/lib/postgresql/data", "/config"],
    data: (n: number) => ({ "postgresql.conf": `max_connections = ${n}\n` }),
    ask: "psql -U postgres -tAc 'show max_connections'",
  },
  {
    container: { image: "mongo:8", args: ["--config", "/config/mongod.conf"] },
    paths: ["/data/db", "/config"],
    data: (n: number) => ({ "mongod.conf": `net:\n  port: ${n}\n` }),
    ask: "for port in 1111 2222; do mongosh --quiet --port $port --eval $port 2>/dev/null; done",
  },
];

const loadedConfiguration: Generator = (name, pick) => {
  const { container, paths, data, ask } = pick(CONFIGURED_SERVERS);
  const write = (cluster: Cluster) => cluster.apply(object("ConfigMap", name, { data: data(2222) }));
  const observe = (cluster: Cluster) => sh(cluster, name, ask);
  return {
    name,
    objects: [object("ConfigMap", name, { data: data(1111) }), storedPod(name, container, paths[0], paths[1])],
    change: pick([write, undefined]),
    write,
    observe,
    expected: "1111",
    afterRestart: "2222",
  };
};

const redisSettings: Generator = (name, pick) => {
  const [setting, value, standard] = pick([
    ["maxmemory", "10485760", "0"],
    ["appendonly", "yes", "no"],
    ["maxmemory-policy", "allkeys-lru", "noeviction"],
  ]);
  return {
    name,
    objects: [storedPod(name, { image: "redis:7" }, "/data")],
    change: (cluster) =>
      sh(cluster, name, `redis-cli set n 1; redis-cli config set ${setting} ${value}; redis-cli incr n`),
    observe: (cluster) => sh(cluster, name, `redis-cli config get ${setting}; redis-cli get n`),
    expected: `${setting} ${value} 2`,
    afterRestart: new RegExp(`^${setting} ${standard}`),
  };
};

const redisReplica: Generator = (name, pick) => {
  const redis = (podName: string) => storedPod(podName, { image: "redis:7" }, "/data");
  const master = `${name}m`;
  const link = "redis-cli info replication | grep -e role -e link_status";
  return {
    name,
    objects: pick([
      [redis(name), redis(master)],
      [redis(master), redis(name)],
    ]),
    async change(cluster) {
      const { status } = await cluster.wait(`pod/${master}`, "ready");
      await sh(cluster, name, `redis-cli replicaof ${status?.podIP} 6379`);
      await waitFor(async () => expect(await sh(cluster, name, link)).toContain(":up"));
    },
    observe: (cluster) => sh(cluster, name, link),
    expected: "role:slave master_link_status:up",
    afterRestart: "role:master",
  };
};

const mysqlSettings: Generator = (name, pick) => {
  const [statement, isRunning] = pick([
    ["stop replica", "No"],
    ["select 1", "Yes"],
  ]);
  const source = "change replication source to source_host='nowhere', source_auto_position=1; start replica";
  return {
    name,
    objects: [
      storedPod(name, { ...MYSQL, args: ["--gtid-mode=ON", "--enforce-gtid-consistency=ON"] }, "/var/lib/mysql"),
    ],
    change: (cluster) => sh(cluster, name, `mysql -e "${source}; ${statement}; set global read_only = 1"`),
    observe: (cluster) =>
      sh(cluster, name, "mysql -Ne 'select @@read_only'; mysql -e 'show replica status\\G' | grep SQL_Running:"),
    expected: `1 Replica_SQL_Running: ${isRunning}`,
    afterRestart: "0 Replica_SQL_Running: Yes",
  };
};

/** On any clock, the delay follows from the restart count, unless the back-off has started over. */
const backOff: Generator = (name) => {
  async function observe(cluster: Cluster): Promise<string> {
    const { status } = await cluster.wait(
      `pod/${name}`,
      (got) => got.status?.containerStatuses?.[0].state?.waiting?.reason === "CrashLoopBackOff",
    );
    const [{ restartCount, state }] = status?.containerStatuses ?? [];
    const [, minutes = 0, seconds] = /back-off (?:(\d+)m)?(\d+)s/.exec(state?.waiting?.message ?? "") ?? [];
    const excess = Number(minutes) * 60 + Number(seconds) - Math.min(10 * 2 ** (restartCount - 1), 300);
    return `off by ${excess} s`;
  }
  return {
    name,
    objects: [pod(name, script("exit 1"))],
    isFailing: true,
    change: observe,
    observe,
    expected: "off by 0 s",
  };
};

async function describeStatus(cluster: Cluster, name: string): Promise<string> {
  const { ready, restartCount, state = {} } = await statusOf(cluster, name);
  return `${name}: ${ready} ${restartCount} ${state.waiting?.reason ?? Object.keys(state)}`;
}

const timed = (name: string, container: object, rest: Partial<Setup>): Setup => ({
  name,
  objects: [pod(name, container)],
  observe: (cluster) => describeStatus(cluster, name),
  isTimed: true,
  ...rest,
});

const crashLoop: Generator = (name, pick) => {
  const kill = (cluster: Cluster) => cluster.fault({ kill: `pod/${name}` });
  async function killOnce(cluster: Cluster): Promise<void> {
    await kill(cluster);
    await cluster.wait(`pod/${name}`, ({ status }) => status?.containerStatuses?.[0].restartCount === 1);
  }
  return pick([
    timed(name, script("exit 1"), { isFailing: true }),
    timed(name, { image: "nginx:no-such-tag" }, { isFailing: true }),
    // It runs at the copy, and its second crash has a delay.
    timed(name, { image: "nginx:1.27" }, { change: killOnce, write: kill }),
  ]);
};

const probeCounts: Generator = (name, pick) => {
  const probe = {
    exec: { command: ["test", "!", "-f", "/tmp/down"] },
    periodSeconds: pick([7, 10]),
    failureThreshold: pick([3, 6]),
  };
  const container = { ...pick(BOXES.slice(0, 3)), [pick(["livenessProbe", "readinessProbe"])]: probe };
  const breakIt = (cluster: Cluster) => sh(cluster, name, "touch /tmp/down");
  return timed(name, container, pick([{ change: breakIt }, { change: breakIt }, { write: breakIt }]));
};

/** The first server opens its port in time, and the second does not. */
const slowStart: Generator = (name, pick) => {
  const startupProbe = { tcpSocket: { port: 80 }, periodSeconds: 10, failureThreshold: 10 };
  return timed(name, { ...script(`sleep ${pick([85, 200])}; exec httpd -f`), startupProbe }, { isFailing: true });
};

const FOR_ANY_CLOCK = [
  variables,
  commandArguments,
  subPath,
  downwardApi,
  token,
  files,
  files,
  page,
  consumedFile,
  nginxReload,
  loadedConfiguration,
  loadedConfiguration,
  redisSettings,
  redisReplica,
  mysqlSettings,
];

export function generateScenario(seed: number, clock: "manual" | "skipping" | "real") {
  const random = seededRandom(seed);
  const pick: Pick = (choices) => choices[Math.floor(random() * choices.length)];
  // Consecutive seeds take turns, so that a short run covers every kind of setup.
  const inTurn = [0, 1, 2].map((offset) => FOR_ANY_CLOCK[(seed * 3 + offset) % FOR_ANY_CLOCK.length]);
  const kubelet = clock === "manual" ? [crashLoop, probeCounts, pick([probeCounts, slowStart])] : [backOff];
  return {
    setups: [...inTurn, pick(FOR_ANY_CLOCK), ...kubelet].map((generate, index) => generate(`p${index}`, pick)),
    /** How long a manual clock runs between the changes and the copy. */
    delayMs: pick([0, 12_500, 27_000, 44_000, 61_500]),
    /** Whether the first fork runs its containers before it is forked. */
    startsFirstFork: pick([true, false]),
    isSavedToDisk: pick([true, false]),
  };
}
