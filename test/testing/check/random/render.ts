/** Writes an application as a chart, a kustomization or plain manifests. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import type { Json } from "../../../support/http.js";
import {
  type App,
  type Claim,
  type Component,
  type Crd,
  isDatabase,
  type Job,
  type Protection,
  portOf,
  type Strategy,
  type Volume,
  type Workload,
} from "./app.js";

type Files = Record<string, string>;

/** What the objects themselves must spell out. A kustomization adds both later. */
type Common = Pick<App, "prefix" | "labels">;

const PROTECTIONS: Record<Protection, object> = {
  keep: { "helm.sh/resource-policy": "keep" },
  flux: { "kustomize.toolkit.fluxcd.io/prune": "disabled" },
  argo: { "argocd.argoproj.io/sync-options": "Prune=false" },
};

const rolling = (rollingUpdate: object) => ({ type: "RollingUpdate", rollingUpdate });
const STRATEGY_FIELDS: Record<Strategy, object | undefined> = {
  default: undefined,
  surge: rolling({ maxSurge: 1, maxUnavailable: 0 }),
  "one-down": rolling({ maxSurge: 0, maxUnavailable: 1 }),
  "all-down": rolling({ maxUnavailable: "100%" }),
  partition: rolling({ partition: 1 }),
  Recreate: { type: "Recreate" },
  OnDelete: { type: "OnDelete" },
};

const metadataOf = (name: string, protection?: Protection) => ({
  name,
  annotations: protection && PROTECTIONS[protection],
});

const claimSpec = ({ sizeGi, className }: Claim, accessMode = "ReadWriteOnce") => ({
  accessModes: [accessMode],
  storageClassName: className,
  resources: { requests: { storage: `${sizeGi}Gi` } },
});

function podVolume({ name, type, claim }: Volume, { prefix }: Common): object {
  if (type === "claim") return { name, persistentVolumeClaim: { claimName: prefix + claim.name } };
  if (type === "ephemeral") return { name, ephemeral: { volumeClaimTemplate: { spec: claimSpec(claim) } } };
  return { name, emptyDir: {} };
}

function environmentOf(workload: Workload, { prefix }: Common): object[] {
  const { config, volumes } = workload;
  const env: object[] = Object.entries(workload.env).map(([name, value]) => ({ name, value }));
  if (config) env.push({ name: "MODE", valueFrom: { configMapKeyRef: { ...config, name: prefix + config.name } } });
  if (isDatabase(workload))
    env.push({ name: "POSTGRES_PASSWORD", value: "example" }, { name: "PGDATA", value: `${volumes[0].path}/pgdata` });
  return env;
}

function podTemplate(workload: Workload, common: Common): object {
  const container = {
    name: workload.program,
    image: workload.image,
    command: workload.command,
    env: environmentOf(workload, common),
    ports: [{ name: workload.portName, containerPort: portOf(workload) }],
    readinessProbe: { tcpSocket: { port: workload.probePort ?? portOf(workload) } },
    volumeMounts: workload.volumes.map(({ name, path: mountPath, subPath, isReadOnly }) => ({
      name,
      mountPath,
      subPath,
      readOnly: isReadOnly,
    })),
  };
  const volumes = workload.volumes.filter(({ type }) => type !== "template");
  return {
    metadata: { labels: { ...common.labels, ...workload.selector, ...workload.podLabels } },
    spec: { containers: [container], volumes: volumes.map((volume) => podVolume(volume, common)) },
  };
}

function workloadObjects(workload: Workload, common: Common): Json[] {
  const { kind, name, replicas, selector } = workload;
  const strategy = STRATEGY_FIELDS[workload.strategy];
  const shared = { selector: { matchLabels: selector }, template: podTemplate(workload, common) };
  const withSpec = (spec: object) => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { ...spec, ...shared },
  });
  if (kind === "Deployment") return [withSpec({ replicas, strategy })];
  if (kind === "DaemonSet") return [withSpec({ updateStrategy: strategy })];

  const serviceName = `${workload.program}-pods`;
  const templates = workload.volumes.filter(({ type }) => type === "template");
  const statefulSet = withSpec({
    replicas,
    serviceName: common.prefix + serviceName,
    updateStrategy: strategy,
    podManagementPolicy: workload.isParallel ? "Parallel" : undefined,
    persistentVolumeClaimRetentionPolicy: workload.retention,
    volumeClaimTemplates: templates.map((volume) => ({
      metadata: metadataOf(volume.name, volume.claim.protection),
      spec: claimSpec(volume.claim),
    })),
  });
  const spec = { clusterIP: "None", selector: { app: workload.program }, ports: [{ port: portOf(workload) }] };
  return [{ apiVersion: "v1", kind: "Service", metadata: { name: serviceName }, spec }, statefulSet];
}

function jobObject({ kind, name, program, script, claimName }: Job, { prefix }: Common): Json {
  const volumeMounts = claimName && [{ name: "work", mountPath: "/work" }];
  const volumes = claimName && [{ name: "work", persistentVolumeClaim: { claimName: prefix + claimName } }];
  const containers = [{ name: program, image: "busybox:1.37", command: ["sh", "-c", script], volumeMounts }];
  const jobSpec = { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers, volumes } } };
  const spec = kind === "Job" ? jobSpec : { schedule: "30 3 29 2 *", jobTemplate: { spec: jobSpec } };
  return { apiVersion: "batch/v1", kind, metadata: { name }, spec };
}

function componentObjects(component: Component, common: Common): Json[] {
  const core = (kind: string, metadata: object, rest: object) => ({ apiVersion: "v1", kind, metadata, ...rest });
  const objects = [
    ...component.configMaps.map(({ name, data }) => core("ConfigMap", { name }, { data })),
    ...component.claims.map((claim) =>
      core("PersistentVolumeClaim", metadataOf(claim.name, claim.protection), {
        spec: claimSpec(claim, "ReadWriteMany"),
      }),
    ),
    ...component.services.map(({ name, selector, port, targetPort }) =>
      core("Service", { name }, { spec: { selector, ports: [{ name: "main", port, targetPort }] } }),
    ),
    ...component.workloads.flatMap((workload) => workloadObjects(workload, common)),
    ...component.jobs.map((job) => jobObject(job, common)),
  ];
  const namespace = component.namespace === "default" ? undefined : component.namespace;
  const labels = Object.keys(common.labels).length > 0 ? common.labels : undefined;
  return objects.map(({ metadata, ...object }) => ({
    ...object,
    metadata: { ...metadata, name: common.prefix + metadata.name, namespace, labels },
  }));
}

function crdObject({ plural, group, scope, versions, fields, protection }: Crd): Json {
  const properties = Object.fromEntries(fields.map((field) => [field, { type: "string" }]));
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
  const kind = plural[0].toUpperCase() + plural.slice(1, -1);
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: metadataOf(`${plural}.${group}`, protection),
    spec: {
      group,
      scope,
      names: { plural, kind },
      versions: versions.map((name, index) => ({ name, served: true, storage: index === 0, schema })),
    },
  };
}

const toYaml = (objects: readonly object[]): string =>
  objects.map((object) => stringify(object, { aliasDuplicateObjects: false, lineWidth: 0 })).join("---\n");

/** The names sort in the order in which the objects can be created. */
function objectFiles(app: App, common: Common, crds: readonly Crd[], folder = ""): Files {
  const namespaces = app.namespaces.map(({ name, protection }) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: metadataOf(name, protection),
  }));
  const groups = {
    cluster: [...namespaces, ...crds.map(crdObject)],
    workloads: app.components.flatMap((component) => componentObjects(component, common)),
  };
  const filled = Object.entries(groups).filter(([, objects]) => objects.length > 0);
  return Object.fromEntries(filled.map(([name, objects]) => [`${folder}${name}.yaml`, toYaml(objects)]));
}

function chartFiles(app: App): Files {
  const common = { prefix: "{{ .Values.prefix }}", labels: app.labels };
  const templated = app.crds.filter(({ isInCrdsFolder }) => !isInCrdsFolder);
  const files: Files = {
    "Chart.yaml": toYaml([{ apiVersion: "v2", name: "shop", version: app.version }]),
    "values.yaml": toYaml([{ prefix: app.prefix }]),
    ...objectFiles(app, common, templated, "templates/"),
  };
  for (const crd of app.crds) if (crd.isInCrdsFolder) files[`crds/${crd.plural}.yaml`] = toYaml([crdObject(crd)]);
  return files;
}

function kustomizationFiles(app: App): Files {
  const base = objectFiles(app, { prefix: "", labels: {} }, app.crds, "base/");
  const resources = Object.keys(base).map((file) => path.posix.basename(file));
  const overlay = {
    resources: ["base"],
    namePrefix: app.prefix || undefined,
    labels: [{ pairs: app.labels, includeTemplates: true }],
  };
  return { ...base, "base/kustomization.yaml": toYaml([{ resources }]), "kustomization.yaml": toYaml([overlay]) };
}

export function renderApp(app: App): Files {
  if (app.form === "chart") return chartFiles(app);
  if (app.form === "kustomization") return kustomizationFiles(app);
  return objectFiles(app, app, app.crds);
}

export function writeApp(app: App, folder: string): void {
  for (const [name, text] of Object.entries(renderApp(app))) {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}
