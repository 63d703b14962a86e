import { CORE, must, type Target } from "./target.js";

/** Scenarios share a cluster and its namespace `default`, so each one uses its own names. */
export interface Scenario {
  readonly name: string;
  create(cluster: Target): Promise<void>;
  /** Asserts that everything from `create` works. */
  check(cluster: Target): Promise<void>;
  /** Changes something that `check` would notice. */
  damage(cluster: Target): Promise<unknown>;
}

export const SHELL = { name: "main", image: "busybox:1.36", command: ["sleep", "infinity"] };

/** Creates a pod with the label `app: NAME`, and waits until it is ready. */
export async function startPod(cluster: Target, name: string, spec: object = {}): Promise<void> {
  const metadata = { name, labels: { app: name } };
  await cluster.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata,
    spec: { containers: [SHELL], terminationGracePeriodSeconds: 0, ...spec },
  });
  await cluster.wait(`pod/${name}`, "ready");
}

export async function deletePod(cluster: Target, name: string): Promise<void> {
  await must(cluster, "DELETE", `${CORE}/pods/${name}`);
  await cluster.wait(`pod/${name}`, "deleted");
}

/** A pod spec in which each volume is mounted at `/NAME`. */
export const mounting = (volumes: Readonly<Record<string, object>>, container: object = SHELL) => ({
  containers: [{ ...container, volumeMounts: Object.keys(volumes).map((name) => ({ name, mountPath: `/${name}` })) }],
  volumes: Object.entries(volumes).map(([name, source]) => ({ name, ...source })),
});

export const serviceFor = (name: string, port: number, targetPort = port) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ name: "main", port, targetPort }] },
});
