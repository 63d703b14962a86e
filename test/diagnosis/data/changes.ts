/** Generates a workload with volumes, and changes one to three of its fields. */
import type { Json } from "../../support/http.js";
import { claim, deployment, statefulSet } from "../support.js";

export type Pick = <T>(items: readonly T[]) => T;
type Changes = Record<string, (spec: Json, pick: Pick) => unknown>;

export const IMAGE = "busybox:1.36";
export const CLAIMS = ["files", "other"].map((name) => ({ ...claim(), metadata: { name } }));

const containerOf = (spec: Json) => spec.template.spec.containers[0];
const mountsOf = (spec: Json): Json[] => containerOf(spec).volumeMounts;
const pickPolicy = (pick: Pick) => ({
  whenDeleted: pick(["Retain", "Delete"]),
  whenScaled: pick(["Retain", "Delete"]),
});

export function generateWorkload(pick: Pick): Json {
  const create = pick([statefulSet, statefulSet, statefulSet, deployment]);
  const names = [...(create === statefulSet ? ["data"] : []), "files", "scratch"];
  const volumeMounts = names.map((name) => ({ name, mountPath: `/${name}`, subPath: pick([undefined, "first"]) }));
  const volumes = [
    { name: "files", persistentVolumeClaim: { claimName: "files" } },
    { name: "scratch", emptyDir: {} },
  ];
  const container = { image: IMAGE, command: ["sleep", "99999"], volumeMounts };
  const workload: Json = create(container, { volumes, terminationGracePeriodSeconds: 1 });
  workload.spec.replicas = pick([undefined, undefined, 1, 2, 3]);
  if (create === statefulSet) {
    workload.spec.persistentVolumeClaimRetentionPolicy = pickPolicy(pick);
    workload.spec.updateStrategy = pick([
      undefined,
      undefined,
      { type: "OnDelete" },
      { rollingUpdate: { partition: 1 } },
    ]);
  }
  return JSON.parse(JSON.stringify(workload));
}

const POD_CHANGES: Changes = {
  image: (spec) => Object.assign(containerOf(spec), { image: "busybox:1.37" }),
  brokenImage: (spec) => Object.assign(containerOf(spec), { image: "nginx:9.99" }),
  containerName: (spec) => Object.assign(containerOf(spec), { name: "renamed" }),
  subPath: (spec, pick) =>
    Object.assign(pick(mountsOf(spec)), { subPath: pick([undefined, "second", "first/deeper"]) }),
  mountPath(spec, pick) {
    pick(mountsOf(spec)).mountPath += pick(["-new", "/deeper", "/"]);
  },
  unmount: (spec) => mountsOf(spec).shift(),
  claimName: (spec) => Object.assign(spec.template.spec.volumes[0].persistentVolumeClaim, { claimName: "other" }),
  replicas: (spec, pick) => Object.assign(spec, { replicas: pick([undefined, 1, 2, 4]) }),
  selector(spec) {
    spec.selector.matchLabels.tier = spec.template.metadata.labels.tier = "db";
  },
};

const IMMUTABLE_CHANGES: Changes = {
  serviceName: (spec) => Object.assign(spec, { serviceName: "peers" }),
  podManagementPolicy: (spec) => Object.assign(spec, { podManagementPolicy: "Parallel" }),
  size: (spec) => Object.assign(spec.volumeClaimTemplates[0].spec.resources.requests, { storage: "5Gi" }),
  templateLabels: (spec) => Object.assign(spec.volumeClaimTemplates[0].metadata, { labels: { chart: "2" } }),
  templateName(spec) {
    spec.volumeClaimTemplates[0].metadata.name = "disk";
    for (const mount of mountsOf(spec)) if (mount.name === "data") mount.name = "disk";
  },
};

const SET_CHANGES: Changes = {
  ...POD_CHANGES,
  ...IMMUTABLE_CHANGES,
  retention: (spec, pick) => Object.assign(spec, { persistentVolumeClaimRetentionPolicy: pickPolicy(pick) }),
  ordinals: (spec, pick) => Object.assign(spec, { ordinals: { start: pick([1, 5]) } }),
};

export function changeWorkload(workload: Json, pick: Pick): { changed: Json; fields: string[] } {
  const isSet = workload.kind === "StatefulSet";
  const all = isSet ? SET_CHANGES : POD_CHANGES;
  const tables = [isSet ? pick([IMMUTABLE_CHANGES, all]) : all, all, all].slice(0, pick([1, 2, 3]));
  const fields = [...new Set(tables.map((table) => pick(Object.keys(table))))];
  const changed = structuredClone(workload);
  for (const field of fields) all[field](changed.spec, pick);
  return { changed: JSON.parse(JSON.stringify(changed)), fields };
}
