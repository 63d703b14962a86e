/** What people change in an application. Nothing here says whether a change does harm: `truth.ts` finds that out. */
import { isDeepStrictEqual } from "node:util";
import { SeededChoices } from "../../../../scripts/compare/random.js";
import {
  type App,
  addJob,
  addVolume,
  CLASSES,
  type Component,
  EXISTING_NAMESPACE,
  generateApp,
  generateComponent,
  generateCrd,
  isDatabase,
  pickProtection,
  portOf,
  STRATEGIES,
  type Volume,
  type Workload,
} from "./app.js";
import { renderApp } from "./render.js";

/** The parts of the application that a change may edit. A change that finds nothing to edit is drawn again. */
interface Target {
  readonly random: SeededChoices;
  readonly app: App;
  readonly component: Component;
  readonly workload: Workload;
  readonly volume: Volume | undefined;
}

type Changes = Record<string, (target: Target) => void>;

function remove<T>(items: T[], item: T | undefined): void {
  if (item !== undefined && items.includes(item)) items.splice(items.indexOf(item), 1);
}

const volumesOf = ({ workloads }: Component, claimName: string): Volume[] =>
  workloads.flatMap(({ volumes }) => volumes).filter(({ type, claim }) => type === "claim" && claim.name === claimName);

const isUsed = (component: Component, claimName: string): boolean =>
  volumesOf(component, claimName).length > 0 || component.jobs.some((job) => job.claimName === claimName);

function removeUnusedClaims(component: Component): void {
  component.claims = component.claims.filter(({ name }) => isUsed(component, name));
}

function renameClaim(component: Component, name: string): void {
  const newName = `${name}-new`;
  for (const volume of volumesOf(component, name)) volume.claim.name = newName;
  for (const claim of component.claims) if (claim.name === name) claim.name = newName;
  for (const job of component.jobs) if (job.claimName === name) job.claimName = newName;
}

/** A database always keeps its data directory on some volume of this name. */
const holdsDatabase = ({ workload, volume }: Target): boolean => isDatabase(workload) && volume?.name === "data";

const WORKLOAD_CHANGES: Changes = {
  "raise the image's minor version": ({ workload }) => {
    workload.image = isDatabase(workload) ? "postgres:16.4" : "nginx:1.28";
  },
  "raise a database's major version": ({ workload }) => {
    if (isDatabase(workload)) workload.image = "postgres:17.2";
  },
  "set a variable": ({ workload }) => {
    workload.env.LEVEL = "debug";
  },
  "change the replicas": ({ random, workload }) => {
    workload.replicas = random.pick([0, 1, 1, 2, 3, 4]);
  },
  "change the strategy and the pods": ({ random, workload }) => {
    workload.strategy = random.pick(STRATEGIES[workload.kind]);
    workload.env.ROUND = "two";
  },
  "rename a workload": ({ workload }) => {
    workload.name += "-app";
  },
  "change a workload's kind": ({ workload }) => {
    if (isDatabase(workload)) return;
    workload.kind = workload.kind === "Deployment" ? "StatefulSet" : "Deployment";
    workload.strategy = "default";
    for (const volume of workload.volumes) if (volume.type === "template") volume.type = "ephemeral";
  },
  "extend a workload's selector": ({ workload }) => {
    workload.selector.tier = "main";
  },
  "change the pods' labels": ({ random, workload }) => {
    workload.podLabels[random.pick(["track", "team"])] = "two";
  },
  "break the pods": ({ random, workload }) => {
    if (random.chance(50)) workload.probePort = 8081;
    else workload.command = ["sh", "-c", "exit 1"];
  },
  "change the pod management policy": ({ workload }) => {
    workload.isParallel = !workload.isParallel;
  },
  "change the retention policy": ({ random, workload }) => {
    const policy = () => random.pick(["Retain", "Delete"] as const);
    workload.retention = { whenDeleted: policy(), whenScaled: policy() };
  },
  "scale a StatefulSet down": ({ workload }) => {
    if (workload.kind === "StatefulSet" && workload.replicas > 0) workload.replicas -= 1;
  },
  "remove a workload": ({ random, component, workload }) => {
    if (workload === component.workloads[0] && random.chance(80)) component.services = [];
    remove(component.workloads, workload);
    if (random.chance(60)) removeUnusedClaims(component);
  },
};

const SERVICE_CHANGES: Changes = {
  "change a label in the pods and their Service": ({ component, workload }) => {
    if (workload !== component.workloads[0]) return;
    workload.podLabels.track = "two";
    for (const service of component.services) service.selector.track = "two";
  },
  "narrow a Service's selector": ({ random, component }) => {
    for (const service of component.services) service.selector.track = random.pick(["one", "stable"]);
  },
  "widen a Service's selector": ({ component }) => {
    for (const service of component.services) service.selector = { app: service.selector.app };
  },
  "rename a port in the pods and their Service": ({ component, workload }) => {
    if (workload !== component.workloads[0]) return;
    workload.portName = "serve";
    for (const service of component.services) if (service.targetPort === "main") service.targetPort = "serve";
  },
  "rename a port in the pods": ({ workload }) => {
    workload.portName = "listen";
  },
  "change a Service's port": ({ component }) => {
    for (const service of component.services) service.port = 8000;
  },
  "rename a Service": ({ component: { services } }) => {
    if (services[0]) services[0].name += "-svc";
  },
  "remove a Service": ({ component }) => {
    component.services.pop();
  },
  "add a Service": ({ component, workload }) => {
    const port = portOf(workload);
    const selector = { app: workload.program };
    component.services.push({ name: `${workload.program}-internal`, selector, port, targetPort: port });
  },
};

const STORAGE_CHANGES: Changes = {
  "rename a claim": ({ random, component }) => {
    if (component.claims.length > 0) renameClaim(component, random.pick(component.claims).name);
  },
  "switch to a new claim, and keep the old one": ({ component, volume }) => {
    if (volume?.type !== "claim") return;
    volume.claim = { ...volume.claim, name: `${volume.claim.name}-next` };
    component.claims.push(volume.claim);
  },
  "remove a claim that is still named": ({ component }) => {
    component.claims.pop();
  },
  "resize a claim or a template": ({ random, volume }) => {
    if (volume) volume.claim.sizeGi = random.pick([1, 10, 10]);
  },
  "change the class of a claim or a template": ({ random, volume }) => {
    if (volume) volume.claim.className = random.pick(CLASSES);
  },
  "protect a claim, or end its protection": ({ random, app, component }) => {
    for (const claim of component.claims)
      claim.protection = claim.protection ? undefined : pickProtection(random, app.form);
  },
  "rename a volume": (target) => {
    if (target.volume && !holdsDatabase(target)) target.volume.name += "-volume";
  },
  "move a mount": ({ volume }) => {
    if (volume) volume.path = `/mnt/${volume.name}`;
  },
  "change a subPath": ({ random, volume }) => {
    if (volume) volume.subPath = random.pick([undefined, "files", "content"]);
  },
  "remove a volume": (target) => {
    if (!target.volume || holdsDatabase(target)) return;
    remove(target.workload.volumes, target.volume);
    if (target.random.chance(60)) removeUnusedClaims(target.component);
  },
  "make a volume temporary": ({ random, component, volume }) => {
    if (!volume) return;
    volume.type = random.pick(["ephemeral", "emptyDir"]);
    if (random.chance(60)) removeUnusedClaims(component);
  },
  "give a temporary volume a claim": ({ component, workload }) => {
    const volume = workload.volumes.find(({ name, type }) => name === "cache" && type !== "claim");
    if (!volume) return;
    volume.type = "claim";
    component.claims.push(volume.claim);
  },
  "add a volume": ({ random, app, component }) => {
    const isStatefulSet = component.workloads[0].kind === "StatefulSet";
    const type = random.pick(["claim", "ephemeral", isStatefulSet ? "template" : "emptyDir"] as const);
    addVolume(random, app.form, component, "extra", type);
  },
};

const JOB_AND_CONFIG_CHANGES: Changes = {
  "add a Job": ({ random, app, component, workload }) =>
    addJob(random, app.form, component, `${workload.program}-setup`),
  "remove a Job": ({ random, component }) => {
    if (component.jobs.pop() && random.chance(75)) removeUnusedClaims(component);
  },
  "change a Job": ({ random, component: { jobs } }) => {
    if (!jobs[0]) return;
    jobs[0].script = "echo finished";
    if (random.chance(50)) jobs[0].name += "-2";
  },
  "replace a Job with one that fails": ({ component: { jobs } }) => {
    if (jobs[0]?.kind !== "Job") return;
    jobs[0].script = "exit 1";
    jobs[0].name += "-3";
  },
  "change a ConfigMap's value": ({ component }) => {
    for (const { data } of component.configMaps) for (const key of Object.keys(data)) data[key] = "busy";
  },
  "rename a ConfigMap's key": ({ random, component: { configMaps }, workload }) => {
    if (!workload.config || !configMaps[0]) return;
    configMaps[0].data = { style: "calm" };
    if (random.chance(50)) workload.config.key = "style";
  },
  "remove a ConfigMap": ({ random, component, workload }) => {
    if (!workload.config) return;
    component.configMaps = [];
    if (random.chance(50)) workload.config = undefined;
  },
};

const CRD_CHANGES: Changes = {
  "add a CRD": ({ random, app }) => {
    app.crds.push(generateCrd(random, app.form, "cups"));
  },
  "remove a CRD": ({ app }) => {
    app.crds.shift();
  },
  "move a CRD to another group": ({ app: { crds } }) => {
    if (crds[0]) crds[0].group = "example.org";
  },
  "add a field to a CRD": ({ app: { crds } }) => {
    crds[0]?.fields.push("origin");
  },
  "store a new version of a CRD": ({ app: { crds } }) => {
    crds[0]?.versions.unshift("v2");
  },
  "drop a version of a CRD": ({ random, app: { crds } }) => {
    if (crds[0]?.versions.length > 1) remove(crds[0].versions, random.pick(crds[0].versions));
  },
  "change a CRD's scope": ({ app: { crds } }) => {
    if (crds[0]) crds[0].scope = crds[0].scope === "Cluster" ? "Namespaced" : "Cluster";
  },
  "move a CRD into crds/, or out of it": ({ app: { crds } }) => {
    if (crds[0]) crds[0].isInCrdsFolder = !crds[0].isInCrdsFolder;
  },
};

const APP_CHANGES: Changes = {
  "change the prefix of all names": ({ app }) => {
    app.prefix = app.prefix ? "" : "prod-";
  },
  "label all objects": ({ app }) => {
    app.labels.owner = "sales";
  },
  "add a component": ({ random, app }) => {
    app.components.push(generateComponent(random, app, "search"));
  },
  "remove a component": ({ app, component }) => remove(app.components, component),
  "move a component to another namespace": ({ random, app, component }) => {
    component.namespace = random.pick(["default", EXISTING_NAMESPACE, ...app.namespaces.map(({ name }) => name)]);
  },
  "add a Namespace": ({ app }) => {
    app.namespaces.push({ name: "reports" });
  },
  "remove a Namespace": ({ app }) => {
    app.namespaces.shift();
  },
  "rename a Namespace": ({ app: { namespaces, components } }) => {
    if (!namespaces[0]) return;
    for (const component of components) if (component.namespace === namespaces[0].name) component.namespace = "market";
    namespaces[0].name = "market";
  },
};

const CHANGES = {
  ...WORKLOAD_CHANGES,
  ...SERVICE_CHANGES,
  ...STORAGE_CHANGES,
  ...JOB_AND_CONFIG_CHANGES,
  ...CRD_CHANGES,
  ...APP_CHANGES,
};

/** These are drawn three times as often, because their harm depends most on the application. */
const FREQUENT_CHANGES = [
  "remove a workload",
  "remove a component",
  "remove a volume",
  "remove a Job",
  "remove a CRD",
  "rename a workload",
  "rename a claim",
  "scale a StatefulSet down",
  "change a subPath",
  "narrow a Service's selector",
  "make a volume temporary",
  "change the prefix of all names",
  "move a component to another namespace",
  "remove a Namespace",
  "rename a Namespace",
  "raise a database's major version",
  "change a label in the pods and their Service",
];

/** Returns a changed copy, or nothing if the files stay the same or no workload remains. */
function applyChange(random: SeededChoices, old: App, name: string): App | undefined {
  const app = structuredClone(old);
  const component = random.pick(app.components.filter(({ workloads }) => workloads.length > 0));
  const workload = random.pick(component.workloads);
  const volume = workload.volumes.length > 0 ? random.pick(workload.volumes) : undefined;
  CHANGES[name]({ random, app, component, workload, volume });
  if (app.components.every(({ workloads }) => workloads.length === 0)) return undefined;
  return isDeepStrictEqual(renderApp(app), renderApp(old)) ? undefined : app;
}

export interface Upgrade {
  readonly old: App;
  readonly current: App;
  readonly changes: readonly string[];
}

export function generateUpgrade(seed: number): Upgrade {
  const random = new SeededChoices(`upgrade ${seed}`);
  const old = generateApp(random);
  const count = random.pick([1, 1, 2, 2, 3]);
  const changes: string[] = [];
  let current = old;
  while (changes.length < count) {
    const name = random.pick([...Object.keys(CHANGES), ...FREQUENT_CHANGES, ...FREQUENT_CHANGES]);
    const changed = changes.includes(name) ? undefined : applyChange(random, current, name);
    if (!changed) continue;
    current = changed;
    changes.push(name);
  }
  return { old, current: { ...current, version: random.pick(["1.0.0", "1.1.0"]) }, changes };
}
