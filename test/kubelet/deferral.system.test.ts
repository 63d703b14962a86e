/** Runs generated pods with their programs deferred and started at once. A user must see no difference. */
import { describe, expect, it } from "vitest";
import { seededRandom } from "../../cluster/randomness/random.js";
import { runContainer, type SimulatedNode, sh, simulatedNode } from "./simulated-node.js";

const SEEDS = Number(process.env.MOCKUBE_DEFERRAL_SEEDS ?? 300);

/** Each image that has an idle server, with its port. */
const SERVERS: readonly (readonly [image: string, port: number])[] = [
  ["nginx:1.27", 80],
  ["nginx:1.27-alpine", 80],
  ["registry.k8s.io/nginx-slim:0.24", 80],
  ["nginxinc/nginx-unprivileged:1.27", 8080],
  ["httpd:2.4", 80],
  ["redis:7", 6379],
  ["mongo:7", 27017],
  ["traefik/whoami", 80],
  ["registry.k8s.io/echoserver:1.10", 8080],
  ["registry.k8s.io/serve_hostname", 9376],
  ["gcr.io/google-samples/hello-app:1.0", 8080],
  ["gcr.io/google-samples/hello-go-gke:1.0", 80],
  ["gcr.io/google-samples/gb-frontend:v5", 80],
  ["gcr.io/google-samples/kubernetes-bootcamp:v1", 8080],
  ["gcr.io/google-samples/node-hello:1.0", 8080],
];
const OTHER_IMAGES = ["registry.k8s.io/pause:3.10", "hashicorp/http-echo", "example.com/shop:2", "memcached:1.6"];
const SHELL_IMAGES = ["busybox:1.36", "alpine:3.20", "debian:12", "nginx:1.27", "postgres:16", "example.com/shop:2"];
const PREAMBLES = [
  "",
  "",
  "echo up; ",
  "date && ",
  "echo $HOSTNAME; ",
  "set -u; echo $UNSET; ",
  "trap 'exit 3' TERM; ",
];
const WAITS = [
  "sleep 7",
  "sleep 25; exit 2",
  "sleep 3600",
  "exec sleep infinity",
  "sleep infinity & wait",
  "tail -f /dev/null",
  "while true; do sleep 4; done",
  "httpd -f -p 80",
  "/app/server",
];
/** Free paths, those of servers and programs, files and links of images, and paths around the runtime's own mounts. */
const MOUNT_PATHS = `/app /app/in /data /usr/share/nginx/html /var/cache/nginx /etc/nginx/conf.d /usr/bin /tmp /etc
  /etc/passwd /etc/passwd/in /etc/hosts /run /run/secrets /var/run /var /lib/modules /usr/lib / /dev /dev/shm
  /sys/fs/bpf /proc/in`.split(/\s+/);
const VOLUMES = [
  { name: "empty", emptyDir: {} },
  { name: "files", downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } },
  { name: "host", hostPath: { path: "/var/log" } },
  { name: "host-file", hostPath: { path: "/etc/hostname" } },
  { name: "token", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } },
];
const TOKEN_MOUNT = { name: "token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount", readOnly: true };

interface Scenario {
  readonly spec: { readonly initContainers?: { name: string }[]; readonly containers: { name: string }[] };
  readonly metadata: object;
  readonly pace: "instant" | "brisk" | "real";
  readonly action: "none" | "delete" | "change image";
  /** When the action happens, and when the extra run reads the logs. */
  readonly actionSeconds: number;
  readonly readSeconds: number;
}

function generate(seed: number): Scenario {
  const random = seededRandom(seed);
  const pick = <T>(...options: readonly T[]): T => options[Math.floor(random() * options.length)];
  const maybe = <T>(chance: number, value: T): T | undefined => (random() < chance ? value : undefined);
  const probe = (port: number) => ({
    ...pick<object>(
      { httpGet: { port, path: pick("/", "/", "/missing") } },
      { tcpSocket: { port: pick(port, port, 81) } },
      { exec: { command: pick(["true"], sh("exit 0"), ["cat", "/tmp/ready"]) } },
    ),
    initialDelaySeconds: maybe(0.4, pick(3, 12)),
    periodSeconds: pick(4, 10),
  });
  const program = () => {
    const [server, port] = pick(...SERVERS);
    const script = {
      image: pick(...SHELL_IMAGES),
      command: [pick("sh", "sh", "bash"), "-c", pick(...PREAMBLES) + pick(...WAITS)],
    };
    const sleep = { image: pick(...SHELL_IMAGES, OTHER_IMAGES[0]), command: ["sleep", pick("9", "3600")] };
    const other = { image: pick(...OTHER_IMAGES) };
    return {
      ...pick<object>(
        { image: server, args: maybe(0.1, ["--no-such-option"]) },
        { image: server },
        script,
        sleep,
        other,
      ),
      port,
    };
  };
  const mount = (mountPath: string) => ({
    name: pick(...VOLUMES).name,
    mountPath,
    readOnly: maybe(0.3, true),
    subPath: maybe(0.2, pick("name", "name/in", "other")),
  });
  const mounts = () => {
    const paths = new Set(Array.from({ length: pick(0, 0, 1, 1, 2, 3) }, () => pick(...MOUNT_PATHS)));
    return [...[...paths].map(mount), ...(maybe(0.8, [TOKEN_MOUNT]) ?? [])];
  };
  const container = (name: string, more: object = {}) => {
    const { port, ...fields } = program();
    const hook = pick<object>({ sleep: { seconds: 2 } }, { exec: { command: sh("exit 0") } }, { httpGet: { port } });
    return {
      name,
      ...fields,
      env: maybe(0.2, [
        pick({ name: "MODE", value: "a" }, { name: "PORT", value: "81" }, { name: "PATH", value: "/opt" }),
      ]),
      volumeMounts: mounts(),
      workingDir: maybe(0.1, pick("/app/new", "/root", "/etc/passwd", "work")),
      terminationMessagePath: pick(...Array(9).fill("/dev/termination-log"), "/app/end", "/tmp"),
      resources: maybe(0.15, { limits: { memory: pick("512", "100Ki", "1Mi", "64Mi") } }),
      securityContext: maybe(
        0.2,
        pick<object>({ runAsUser: 1000 }, { readOnlyRootFilesystem: true }, { capabilities: { drop: ["ALL"] } }),
      ),
      startupProbe: maybe(0.15, probe(port)),
      readinessProbe: maybe(0.5, { ...probe(port), successThreshold: maybe(0.2, 2) }),
      livenessProbe: maybe(0.25, probe(port)),
      lifecycle: maybe(0.2, { [pick("postStart", "preStop")]: hook }),
      terminationMessagePolicy: maybe(0.15, "FallbackToLogsOnError"),
      ...more,
    };
  };
  const sysctls = [{ name: "net.ipv4.ip_unprivileged_port_start", value: "1024" }];
  const spec = {
    restartPolicy: pick("Always", "Always", "OnFailure", "Never"),
    terminationGracePeriodSeconds: pick(3, 10),
    activeDeadlineSeconds: maybe(0.1, 20),
    shareProcessNamespace: maybe(0.05, true),
    hostNetwork: maybe(0.1, true),
    securityContext: maybe(
      0.25,
      pick<object>({ runAsUser: 1000 }, { runAsNonRoot: true }, { fsGroup: 2000 }, { runAsUser: 1000, sysctls }),
    ),
    volumes: VOLUMES,
    initContainers: maybe(0.15, [container("side", { restartPolicy: "Always" })]),
    containers: [container("c"), ...(maybe(0.2, [container("d")]) ?? [])],
  };
  const annotations = maybe(0.1, { "simulate.mockube.dev/exit": "1 after 15s" });
  // Through JSON, as in a real API, so that no field is present but undefined.
  return JSON.parse(
    JSON.stringify({
      spec,
      metadata: { annotations, finalizers: maybe(0.6, ["example.com/keep"]) },
      pace: pick("instant", "instant", "brisk", "real"),
      action: pick("none", "delete", "delete", "change image"),
      actionSeconds: pick(6.1, 33.1),
      readSeconds: pick(0, 5.05),
    }),
  );
}

/** Probes that are due at the same time may arrive in either order, which also decides nginx's connection numbers. */
const normalize = (log: string): string =>
  log
    .replace(/\d+#\d+: \*\d+/g, "")
    .split("\n")
    .sort()
    .join("\n");

async function readLogs(node: SimulatedNode, { spec }: Scenario): Promise<Record<string, string>> {
  const logs: Record<string, string> = {};
  for (const { name } of node.pod() ? [...(spec.initContainers ?? []), ...spec.containers] : []) {
    logs[name] = normalize(await node.log(name, { timestamps: true }));
    logs[`${name} previous`] = normalize(await node.log(name, { timestamps: true, previous: true }));
  }
  return logs;
}

async function observe(scenario: Scenario, mode: "deferred" | "started at once" | "read early") {
  const { spec, metadata, pace, action, actionSeconds, readSeconds } = scenario;
  const node = await simulatedNode({ pace, startsAtOnce: mode === "started at once" });
  await node.create(spec, metadata);
  await node.pass(readSeconds);
  if (mode === "read early") await readLogs(node, scenario);
  await node.pass(actionSeconds - readSeconds);
  const statusBefore = node.pod().status;
  const ignored = node.skipped().filter(({ source }) => source === "settings");
  if (action === "delete") await node.delete();
  else if (action === "change image") await node.setImage("c", "nginx:1.26");
  await node.pass(21);
  const events = node.events().sort();
  return { statusBefore, status: node.statuses().at(-1), events, ignored, logs: await readLogs(node, scenario) };
}

describe("deferring a program", () => {
  it.each(Array.from({ length: SEEDS }, (_, i) => i + 1))("changes no status, Event or log (seed %i)", async (seed) => {
    const scenario = generate(seed);
    const expected = await observe(scenario, "started at once");
    expect(await observe(scenario, "deferred"), JSON.stringify(scenario)).toEqual(expected);
    expect(await observe(scenario, "read early"), JSON.stringify(scenario)).toEqual(expected);
  });

  it.each(SERVERS)("predicts the probes and the exit code of %s", async (image, port) => {
    const isWeb = !/redis|mongo/.test(image);
    const readinessProbe = isWeb ? { httpGet: { port } } : { tcpSocket: { port } };
    const [deferred, started] = [await simulatedNode(), await simulatedNode({ startsAtOnce: true })];
    for (const node of [deferred, started]) {
      await node.create({ containers: [{ name: "c", image, readinessProbe, livenessProbe: readinessProbe }] });
      await node.pass(60);
      expect(node.status().ready).toBe(true);
      await node.delete();
    }
    expect(deferred.statuses().at(-1)).toEqual(started.statuses().at(-1));
    expect([deferred.startCount(), started.startCount()]).toEqual([0, 1]);
  });

  it.each([
    [["sleep", "3600"]],
    [sh("echo up && exec sleep infinity")],
    [sh("while true; do sleep 30; done")],
    [sh("trap : TERM INT; sleep infinity & wait")],
  ])("runs no program for %j, and writes its status once", async (command) => {
    const node = await runContainer({ command, readinessProbe: { exec: { command: ["true"] } } });
    await node.pass(600);
    expect([node.status().ready, node.startCount(), node.statuses().length]).toEqual([true, 0, 1]);
  });

  it("starts an image without accounts if /etc/passwd is a folder", async () => {
    const container = { image: "traefik/whoami", volumeMounts: [{ name: "empty", mountPath: "/etc/passwd" }] };
    const node = await runContainer(container, { volumes: VOLUMES }, { startsAtOnce: true });
    expect(node.status().ready).toBe(true);
  });

  it("sends a server only its last 100 probes", async () => {
    const node = await runContainer({ image: "nginx", livenessProbe: { httpGet: { port: 80 } } });
    await node.pass(86_400);
    const probes = (await node.log()).split("\n").filter((line) => line.includes("kube-probe"));
    expect([probes.length, probes.at(-1)]).toEqual([100, expect.stringContaining("[02/Jan/2025:00:00:00 +0000]")]);
  });
});
