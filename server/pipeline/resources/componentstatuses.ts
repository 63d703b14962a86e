import type { ComponentStatus } from "../../../api/kinds/schema/api/core.v1.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";

/**
 * The ports at which kube-apiserver checks the health of other components. Source: pkg/registry/core/rest
 * serversToValidate.
 */
const PORTS: Readonly<Record<string, number>> = { "controller-manager": 10257, scheduler: 10259 };

const status = (name: string, healthy: boolean, message: string): ComponentStatus => ({
  metadata: { name },
  conditions: [{ type: "Healthy", status: healthy ? "True" : "False", message }],
});

const unreachableStatus = (name: string, port: number): ComponentStatus =>
  status(
    name,
    false,
    `Get "https://127.0.0.1:${port}/healthz": dial tcp 127.0.0.1:${port}: connect: connection refused`,
  );

/**
 * Reports component health. etcd is always healthy, and the other components are healthy if `controllersEnabled` is
 * true.
 */
export const componentStatuses = (controllersEnabled: boolean): ResourceHook => ({
  listComputed() {
    const statuses = Object.entries(PORTS).map(([name, port]) =>
      controllersEnabled ? status(name, true, "ok") : unreachableStatus(name, port),
    );
    statuses.push(status("etcd-0", true, "ok"));
    return statuses.sort((a, b) => ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1));
  },
});
