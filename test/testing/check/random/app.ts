/** A small application as data, and the generator of its first revision. */
import type { SeededChoices } from "../../../../scripts/compare/random.js";

export type Form = "chart" | "kustomization" | "manifests";

/** An annotation of Helm, Flux or Argo CD that keeps a removed object. */
export type Protection = "keep" | "flux" | "argo";

export interface Claim {
  name: string;
  sizeGi: number;
  className?: string;
  protection?: Protection;
}

export interface Volume {
  name: string;
  type: "claim" | "template" | "ephemeral" | "emptyDir";
  /** A claim template has the volume's name, and an `emptyDir` ignores this. */
  claim: Claim;
  path: string;
  subPath?: string;
  isReadOnly?: boolean;
}

export type Strategy = "default" | "surge" | "one-down" | "all-down" | "Recreate" | "OnDelete" | "partition";

export interface Workload {
  kind: "Deployment" | "StatefulSet" | "DaemonSet";
  name: string;
  /** The name of the container. No change touches it, so it tells where a program has gone. */
  program: string;
  image: string;
  replicas: number;
  strategy: Strategy;
  selector: Record<string, string>;
  podLabels: Record<string, string>;
  env: Record<string, string>;
  portName: string;
  probePort?: number;
  command?: string[];
  volumes: Volume[];
  config?: { name: string; key: string };
  isParallel?: boolean;
  retention?: { whenDeleted: "Retain" | "Delete"; whenScaled: "Retain" | "Delete" };
}

interface Service {
  name: string;
  selector: Record<string, string>;
  port: number;
  targetPort: string | number;
}

export interface Job {
  kind: "Job" | "CronJob";
  name: string;
  program: string;
  script: string;
  claimName?: string;
}

/** Objects that belong together, in one namespace. The first workload is the main one, and others share its claim. */
export interface Component {
  namespace: string;
  workloads: Workload[];
  services: Service[];
  claims: Claim[];
  configMaps: { name: string; data: Record<string, string> }[];
  jobs: Job[];
}

export interface Crd {
  plural: string;
  group: string;
  scope: "Namespaced" | "Cluster";
  /** The first one is stored. */
  versions: string[];
  fields: string[];
  protection?: Protection;
  /** Whether a chart has it in `crds/`. */
  isInCrdsFolder?: boolean;
}

export interface App {
  form: Form;
  version: string;
  /** Begins the names of all namespaced objects. */
  prefix: string;
  /** Labels of all objects and pods. */
  labels: Record<string, string>;
  namespaces: { name: string; protection?: Protection }[];
  components: Component[];
  crds: Crd[];
}

/** The cluster already has this namespace, and these classes. The second class retains its volumes. */
export const EXISTING_NAMESPACE = "platform";
export const CLASSES = ["fast", "durable"];

export const isDatabase = ({ image }: Workload): boolean => image.startsWith("postgres");
export const portOf = (workload: Workload): number => (isDatabase(workload) ? 5432 : 80);

export const STRATEGIES: Record<Workload["kind"], Strategy[]> = {
  Deployment: ["default", "default", "surge", "one-down", "all-down", "Recreate"],
  StatefulSet: ["default", "default", "default", "default", "OnDelete", "partition"],
  DaemonSet: ["default", "default", "all-down"],
};

/** It is usually an annotation that the application's tool obeys. */
export function pickProtection(random: SeededChoices, form: Form): Protection {
  if (random.chance(15)) return random.pick(["keep", "flux", "argo"]);
  return form === "chart" ? "keep" : random.pick(["flux", "argo"]);
}

function generateClaim(random: SeededChoices, form: Form, name: string): Claim {
  return {
    name,
    sizeGi: random.pick([2, 5]),
    className: random.chance(30) ? random.pick(CLASSES) : undefined,
    protection: random.chance(25) ? pickProtection(random, form) : undefined,
  };
}

export function addVolume(random: SeededChoices, form: Form, component: Component, name: string, type: Volume["type"]) {
  const [workload] = component.workloads;
  const claim = generateClaim(random, form, `${workload.program}-${name}`);
  if (type === "claim") component.claims.push(claim);
  workload.volumes.push({ name, type, claim, path: `/srv/${name}`, subPath: random.chance(20) ? "files" : undefined });
}

function generateWorkload(random: SeededChoices, program: string, kind: Workload["kind"]): Workload {
  return {
    kind,
    name: program,
    program,
    image: "nginx:1.27",
    replicas: random.pick([1, 2, 2, 3]),
    strategy: random.pick(STRATEGIES[kind]),
    selector: { app: program },
    podLabels: random.chance(50) ? { track: "one" } : {},
    env: {},
    portName: "main",
    volumes: [],
  };
}

function addStorage(random: SeededChoices, form: Form, component: Component): void {
  const [workload] = component.workloads;
  if (workload.kind === "StatefulSet") {
    addVolume(random, form, component, "data", "template");
    const policy = () => random.pick(["Retain", "Retain", "Delete"] as const);
    if (random.chance(40)) workload.retention = { whenDeleted: policy(), whenScaled: policy() };
    workload.isParallel = random.chance(25);
  }
  if (workload.kind !== "DaemonSet" && random.chance(workload.kind === "Deployment" ? 65 : 20))
    addVolume(random, form, component, "uploads", "claim");
  if (random.chance(30)) addVolume(random, form, component, "cache", random.pick(["ephemeral", "emptyDir"]));
}

function addReader(random: SeededChoices, component: Component, shared: Volume): void {
  const reader = generateWorkload(random, `${component.workloads[0].program}-reader`, "Deployment");
  reader.replicas = 1;
  reader.volumes.push({ ...structuredClone(shared), isReadOnly: random.chance(60) });
  component.workloads.push(reader);
}

export function addJob(random: SeededChoices, form: Form, component: Component, name: string): void {
  const job: Job = { kind: random.pick(["Job", "Job", "CronJob"]), name, program: name, script: "echo done" };
  const use = random.pick(["own", "own", "shared", "none"]);
  if (use === "shared") job.claimName = component.claims[0]?.name;
  if (use === "own") {
    job.claimName = `${name}-work`;
    component.claims.push(generateClaim(random, form, job.claimName));
  }
  component.jobs.push(job);
}

export function generateComponent(random: SeededChoices, app: App, program: string): Component {
  const kind = random.pick([
    "Deployment",
    "Deployment",
    "Deployment",
    "StatefulSet",
    "StatefulSet",
    "DaemonSet",
  ] as const);
  const workload = generateWorkload(random, program, kind);
  const namespace = random.pick(["default", "default", EXISTING_NAMESPACE, ...app.namespaces.map(({ name }) => name)]);
  const component: Component = { namespace, workloads: [workload], services: [], claims: [], configMaps: [], jobs: [] };
  if (kind === "StatefulSet" && random.chance(20)) {
    workload.image = "postgres:16.3";
    workload.replicas = 1;
  }
  addStorage(random, app.form, component);

  if (random.chance(80)) {
    const selector = { ...workload.selector, ...(random.chance(50) ? workload.podLabels : {}) };
    const targetPort = random.pick([workload.portName, portOf(workload)]);
    component.services.push({ name: program, selector, port: portOf(workload), targetPort });
  }
  if (random.chance(40)) {
    workload.config = { name: `${program}-config`, key: "mode" };
    component.configMaps.push({ name: workload.config.name, data: { mode: "calm" } });
  }
  const shared = workload.volumes.find(({ type }) => type === "claim");
  if (shared && random.chance(25)) addReader(random, component, shared);
  if (random.chance(25)) addJob(random, app.form, component, `${program}-task`);
  return component;
}

export function generateCrd(random: SeededChoices, form: Form, plural: string): Crd {
  return {
    plural,
    group: "example.com",
    scope: random.pick(["Namespaced", "Cluster"]),
    versions: random.pick([["v1"], ["v1", "v1beta1"]]),
    fields: ["color"],
    protection: random.chance(25) ? pickProtection(random, form) : undefined,
    isInCrdsFolder: form === "chart" && random.chance(35),
  };
}

export function generateApp(random: SeededChoices): App {
  const form = random.pick(["chart", "kustomization", "manifests"] as const);
  const prefix = random.pick(["", "", "shop-"]);
  const app: App = { form, version: "1.0.0", prefix, labels: {}, namespaces: [], components: [], crds: [] };
  if (random.chance(35))
    app.namespaces.push({ name: "store", protection: random.chance(25) ? pickProtection(random, form) : undefined });
  for (const program of ["web", "queue"].slice(0, random.integer(1, 2)))
    app.components.push(generateComponent(random, app, program));
  if (random.chance(35)) app.crds.push(generateCrd(random, form, "teas"));
  return app;
}
