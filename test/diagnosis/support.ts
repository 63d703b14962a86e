import { onTestFinished } from "vitest";
import type { Cluster, ClusterOptions, Finding } from "../../cluster/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
import type { CheckReport } from "../../diagnosis/check/index.js";
import { freshCluster } from "../support/fresh-cluster.js";
import { HttpClient } from "../support/http.js";

export const OPTIONS: ClusterOptions = { nodes: 1, environment: "kind", clock: "manual", dnsPort: false };

/** As in a lab, commands name no kubeconfig, whose path would differ in each run. */
const SHORT_COMMANDS: LauncherOptions = { [LAUNCHER_SETTINGS]: { hasOwnTerminals: true } };

export async function start(options: LauncherOptions = {}): Promise<Cluster> {
  const cluster = await freshCluster({ ...OPTIONS, ...SHORT_COMMANDS, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Starts a cluster whose commands name its kubeconfig, as they do for users. */
export const startWithFullCommands = (options: ClusterOptions = {}): Promise<Cluster> =>
  start({ ...options, [LAUNCHER_SETTINGS]: {} });

export async function check(cluster: Cluster, query = "within=20s"): Promise<CheckReport> {
  const api = new HttpClient(cluster.url, cluster);
  const { body } = await api.request("POST", `/mockube/check?${query}`).finally(() => api.close());
  if (body.kind !== "CheckReport") throw new Error(body.message);
  return body;
}

/** The errors and warnings. */
export const problems = async (cluster: Cluster, query?: string): Promise<Finding[]> =>
  (await check(cluster, query)).findings.filter(({ severity }) => severity !== "note");

/** Splits a finding's message into the side of a mismatch that its last line names, if any, and the other lines. */
export function splitSide({ message }: Finding): { readonly text: string; readonly side: string | undefined } {
  const [text, side] = message.split("\nfield to compare: ");
  return { text, side };
}

export const manifest = (apiVersion: string, kind: string, name: string, rest: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});
export type Manifest = ReturnType<typeof manifest>;

const podSpec = (container: object, spec: object) => ({
  containers: [{ name: "main", image: "example.com/shop:1", ...container }],
  ...spec,
});
const labels = { app: "shop" };
const selectorAndTemplate = (container: object, spec: object) => ({
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: podSpec(container, spec) },
});
const CLAIM_SPEC = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

export const pod = (name: string, container: object = {}, spec: object = {}) =>
  manifest("v1", "Pod", name, { spec: podSpec(container, spec) });
export const deployment = (container: object = {}, spec: object = {}, replicas = 1) =>
  manifest("apps/v1", "Deployment", "shop", { spec: { replicas, ...selectorAndTemplate(container, spec) } });
export const statefulSet = (container: object = {}, spec: object = {}) =>
  manifest("apps/v1", "StatefulSet", "shop", {
    spec: {
      serviceName: "shop",
      ...selectorAndTemplate({ volumeMounts: [{ name: "data", mountPath: "/data" }], ...container }, spec),
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM_SPEC }],
    },
  });
export const jobSpec = (container: object = {}, spec: object = {}) => ({
  backoffLimit: 0,
  template: { spec: podSpec(container, { restartPolicy: "Never", ...spec }) },
});
export const job = (name: string, container?: object, spec?: object) =>
  manifest("batch/v1", "Job", name, { spec: jobSpec(container, spec) });
export const service = (port: object = {}, spec: object = {}) =>
  manifest("v1", "Service", "shop", { spec: { selector: labels, ports: [{ port: 80, ...port }], ...spec } });
export const claim = (spec: object = {}) =>
  manifest("v1", "PersistentVolumeClaim", "data", { spec: { ...CLAIM_SPEC, ...spec } });

export const script = (text: string) => ({ image: "busybox", command: ["sh", "-c", text] });
export const secretVariable = (name: string, key: string, optional = false) => ({
  env: [{ name: "TOKEN", valueFrom: { secretKeyRef: { name, key, optional } } }],
});
