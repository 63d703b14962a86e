/** The objects of a generated workload. */
import { readFileSync } from "node:fs";
import { DATABASES, type DatabaseName, INIT_SCRIPTS } from "./databases.js";
import type { InitContainer, Volume, Workload } from "./generate.js";

/** Another name for small:1. The registry does not have it, so mockube cannot pull it while it is missing. */
export const IMAGE = "docker.io/library/server:1";
export const ADDED_ADDRESS = "192.0.2.7";
export const SHARED_MEMORY_FILE = "prepared";
export const SERVER_SCRIPT = readFileSync(new URL("server.sh", import.meta.url), "utf8");
export type ServerName = "main" | "sidecar";
export const portOf = ({ port }: Workload, name: ServerName): number => (name === "main" ? port : port + 1);

export type Store = Volume | "VOLUME";
export const MOUNT_PATHS: Record<Store, string> = { claim: "/claim", emptyDir: "/scratch", VOLUME: "/seeded" };
const DATABASE_URL = "http://db/run";

/** In the order in which a server writes to them. */
export const storesOf = ({ volumes, isReal }: Workload): readonly Store[] =>
  isReal ? [...volumes, "VOLUME"] : volumes;
export const serversOf = ({ initContainers }: Workload): ServerName[] =>
  initContainers.includes("sidecar") ? ["main", "sidecar"] : ["main"];

export const COMMON_OBJECTS = [
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "scripts" },
    data: { "server.sh": SERVER_SCRIPT },
  },
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "init-scripts" }, data: INIT_SCRIPTS },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "db" },
    spec: { selector: { workload: "db" }, ports: [{ port: 80, targetPort: "main" }] },
  },
  {
    apiVersion: "snapshot.storage.k8s.io/v1",
    kind: "VolumeSnapshotClass",
    metadata: { name: "backup" },
    driver: "pd.csi.storage.gke.io",
    deletionPolicy: "Delete",
  },
];

const mountsOf = ({ volumes, database }: Workload) => [
  { name: "scripts", mountPath: database ? "/docker-entrypoint-initdb.d" : "/scripts" },
  ...volumes.map((volume) => ({ name: volume.toLowerCase(), mountPath: MOUNT_PATHS[volume] })),
];

const toEnv = (variables: object) => Object.entries(variables).map(([name, value]) => ({ name, value: String(value) }));

function probeOf({ probe, database }: Workload, port: number, ping: string): object | undefined {
  if (probe === "missing") return undefined;
  if (probe === "accurate") return { tcpSocket: { port }, periodSeconds: 1, timeoutSeconds: 30 };
  return { exec: { command: ["sh", "-c", ping] }, periodSeconds: database ? 2 : 20, timeoutSeconds: 30 };
}

function simulatedServer(workload: Workload, database: DatabaseName): object {
  const { image, args, variables, port, dataFolder, ping } = DATABASES[database];
  const data = { name: workload.volumes[0].toLowerCase(), mountPath: dataFolder, subPath: "main" };
  return {
    name: "main",
    image,
    args,
    env: toEnv({ ...variables, FIRST_START_SECONDS: workload.firstStartSeconds }),
    volumeMounts: [...mountsOf(workload), data],
    readinessProbe: probeOf(workload, port, ping),
  };
}

function server(workload: Workload, name: ServerName): object {
  if (workload.database) return simulatedServer(workload, workload.database);
  const port = portOf(workload, name);
  const variables = {
    PORT: port,
    // The server exits if this does not answer at its start.
    DATABASE: name === "main" && workload.initContainers.includes("wait") ? DATABASE_URL : "",
    // The special files that it creates at its first start.
    FILES: workload.files.join(" "),
    STOP_SIGNALS: workload.handlesSigterm ? "USR1 TERM" : "USR1",
    FIRST_START: workload.firstStart,
    FIRST_START_SECONDS: workload.firstStartSeconds,
    // One server writes so often that it would tear a copy that did not pause it.
    PAUSE_SECONDS: workload.name === "db" && name === "main" ? 0.01 : 0.2,
    RECOVERY_SECONDS: workload.recoverySeconds,
    SAVE_SECONDS: name === "main" ? workload.saveSeconds : 0,
  };
  const folders = storesOf(workload).map((store) => `${MOUNT_PATHS[store]}/${name}`);
  return {
    name,
    image: IMAGE,
    command: workload.isReal ? ["sh", "/scripts/server.sh"] : ["/server"],
    args: folders,
    env: toEnv(variables),
    volumeMounts: mountsOf(workload),
    ports: [{ name, containerPort: port }],
    readinessProbe: probeOf(workload, port, "true"),
  };
}

function initContainer(workload: Workload, name: InitContainer): object {
  if (name === "sidecar") return { ...server(workload, name), restartPolicy: "Always" };
  const seed = workload.volumes.map((volume) => `echo ${name} >>${MOUNT_PATHS[volume]}/seeds`);
  const commands = {
    seed,
    wait: [`until timeout 5 wget -q -O /dev/null ${DATABASE_URL}; do sleep 0.3; done`],
    network: [`ip address replace ${ADDED_ADDRESS}/32 dev lo`, ...seed],
    shm: [`touch /dev/shm/${SHARED_MEMORY_FILE}`],
  };
  return {
    name,
    image: workload.isReal ? IMAGE : "busybox:1.36",
    command: ["sh", "-ec", commands[name].join("; ") || "true"],
    volumeMounts: mountsOf(workload),
    ...(name === "network" && { securityContext: { capabilities: { add: ["NET_ADMIN"] } } }),
  };
}

/** Another `revision` causes a rollout. */
export function workloadObject(workload: Workload, revision = ""): object {
  const { name, kind, restartPolicy, hostNetwork } = workload;
  const labels = { workload: name };
  const sources = { claim: { persistentVolumeClaim: { claimName: name } }, emptyDir: { emptyDir: {} } };
  const spec = {
    restartPolicy,
    hostNetwork,
    securityContext: workload.isReal ? { runAsUser: 0 } : {},
    terminationGracePeriodSeconds: 60,
    initContainers: workload.initContainers.map((each) => initContainer(workload, each)),
    containers: [server(workload, "main")],
    volumes: [
      { name: "scripts", configMap: { name: workload.database ? "init-scripts" : "scripts" } },
      ...workload.volumes.map((volume) => ({ name: volume.toLowerCase(), ...sources[volume] })),
    ],
  };
  if (kind === "Pod") return { apiVersion: "v1", kind, metadata: { name, labels }, spec };
  const template = { metadata: { labels, annotations: { revision } }, spec };
  // A rolling update would give the claim two writers, as it does on a real node.
  const strategy = kind === "Deployment" && { strategy: { type: "Recreate" } };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...strategy },
  };
}

export const claimObject = (name: string, dataSource?: object): object => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, dataSource },
});

export const volumeSnapshotObject = (name: string, claim: string): object => ({
  apiVersion: "snapshot.storage.k8s.io/v1",
  kind: "VolumeSnapshot",
  metadata: { name },
  spec: { volumeSnapshotClassName: "backup", source: { persistentVolumeClaimName: claim } },
});

/** A bare pod that serves the claim `name`, which has the files of `source`. */
export const readerOf = (source: Workload, name: string, volumes: readonly Volume[] = ["claim"]): Workload => ({
  ...source,
  name,
  kind: "Pod",
  restartPolicy: "Never",
  port: source.port + 2,
  volumes,
  initContainers: source.initContainers.filter((each) => each === "sidecar"),
  hostNetwork: false,
  recoverySeconds: 0,
  saveSeconds: 0,
});
