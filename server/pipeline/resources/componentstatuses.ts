import type { ComponentStatus } from "../../../api/kinds/schema/api/core.v1.js";
import type { ResourceHook } from "./types.js";

/**
 * The ports at which kube-apiserver checks the health of other components. Source: pkg/registry/core/rest
 * serversToValidate.
 */
const PORTS: Readonly<Record<string, number>> = { "controller-manager": 10257, scheduler: 10259 };

const status = (name: string, healthy: boolean, message: string): ComponentStatus => ({
  metadata: { name },
  conditions: [{ type: "Healthy", status: healthy ? "True" : "False", message }],
});

/**
 * Reports component health. etcd is always healthy, and the other components are healthy if `controllersEnabled` is
 * true.
 */
export const componentStatuses = (controllersEnabled: boolean): ResourceHook => ({
  listComputed: () =>
    [
      ...Object.entries(PORTS).map(([name, port]) =>
        controllersEnabled
          ? status(name, true, "ok")
          : status(
              name,
              false,
              `Get "https://127.0.0.1:${port}/healthz": dial tcp 127.0.0.1:${port}: connect: connection refused`,
            ),
      ),
      status("etcd-0", true, "ok"),
    ].sort((a, b) => ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1)),
});
