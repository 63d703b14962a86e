/** Generates apps of web servers that start slowly, depend on each other, or have no probe. */
import { seededRandom } from "../../../../cluster/randomness/random.js";

export interface GeneratedApp {
  /** Each server is a pod with a Service, and answers with its name. They are in the order of their dependencies. */
  readonly servers: readonly { readonly name: string; readonly objects: readonly object[] }[];
  /** Whether each server is ready before the next is created. */
  readonly isSequential: boolean;
}

const HTTP = { httpGet: { path: "/", port: 80 } };
const PROBES = [
  {},
  {},
  {},
  { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } },
  { readinessProbe: { ...HTTP, initialDelaySeconds: 1, periodSeconds: 1, successThreshold: 2 } },
  { readinessProbe: { exec: { command: ["wget", "-qO-", "localhost"] }, periodSeconds: 1 } },
  {
    startupProbe: { ...HTTP, periodSeconds: 1, failureThreshold: 999 },
    livenessProbe: { ...HTTP, failureThreshold: 1 },
  },
];
const DELAYS = [":", "sleep 1", "sleep 45", "for i in 1 2 3 4 5; do sleep 3; done", "sleep 2 & wait"];
const SERVERS = [
  { image: "busybox:1.36", root: "/tmp", start: "exec httpd -f -p 80 -h /tmp" },
  { image: "busybox:1.36", root: "/tmp", start: "httpd -p 80 -h /tmp; while sleep 60; do :; done" },
  { image: "nginx:1.27-alpine", root: "/usr/share/nginx/html", start: "exec nginx -g 'daemon off;'" },
];
const volumeMounts = [{ name: "data", mountPath: "/data" }];
const shell = (script: string) => ["sh", "-c", script];
const awaitServer = (name: string): string => `until wget -qO- -T 1 ${name}; do sleep 0.2; done`;
/** The volume tells a copy from the first start. */
const onlyInCopy = (script: string): string => `if [ -e /data/started ]; then ${script}; fi`;

/** `hasQuickFirstStart` is for the real clock, on which the origin would have to sit out every sleep. */
export function generateApp(seed: number, hasQuickFirstStart: boolean): GeneratedApp {
  const random = seededRandom(seed);
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)];
  const names = ["a", "b", "c", "d"].slice(0, pick([2, 3, 4]));
  const delay = (): string => (hasQuickFirstStart || random() < 0.3 ? onlyInCopy(pick(DELAYS)) : pick(DELAYS));
  const isSequential = random() < 0.5;

  const generatePod = (name: string, index: number): object => {
    const { image, root, start } = pick(SERVERS);
    const needed = pick(names.slice(0, index));
    const dependency = needed ? pick(["none", "polls", "crashes", "crashes"]) : "none";
    const steps = [delay()];
    const initContainers: object[] = [];
    if (dependency === "polls") steps.push(awaitServer(needed));
    if (dependency === "crashes") {
      initContainers.push({ name: "wait", image: "busybox:1.36", command: shell(awaitServer(needed)) });
      steps.unshift(`wget -qO- ${needed} || exit 1`);
    }
    if (random() < 0.25)
      initContainers.push({
        name: "sidecar",
        image: "busybox:1.36",
        restartPolicy: "Always",
        command: shell(`${delay()}; exec httpd -f -p 81`),
        startupProbe: { tcpSocket: { port: 81 }, periodSeconds: 1, failureThreshold: 999 },
        volumeMounts,
      });
    const writePage = `echo ${name} >${root}/index.html`;
    const hasHook = random() < 0.2;
    const lifecycle = hasHook ? { postStart: { exec: { command: shell(`${delay()}; ${writePage}`) } } } : {};
    const command = shell([...steps, hasHook ? ":" : writePage, "touch /data/started", start].join("; "));
    const container = { name: "main", image, command, lifecycle, volumeMounts, ...pick(PROBES) };
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name, labels: { app: name } },
      spec: { initContainers, containers: [container], volumes: [{ name: "data" }] },
    };
  };

  const servers = names.map((name, index) => {
    const spec = { selector: { app: name }, ports: [{ name: "main", port: 80 }] };
    const backend = { service: { name, port: { number: 80 } } };
    const rules = [{ http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }];
    const objects = [
      { apiVersion: "v1", kind: "Service", metadata: { name }, spec },
      { apiVersion: "v1", kind: "Service", metadata: { name: `${name}-pods` }, spec: { ...spec, clusterIP: "None" } },
      generatePod(name, index),
    ];
    if (index === names.length - 1)
      objects.push({ apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name }, spec: { rules } });
    return { name, objects };
  });
  return { servers, isSequential };
}
