import { expect } from "vitest";
import type { Cluster, ThreadCluster } from "../../../cluster/index.js";
import { waitFor } from "../../support/wait-for.js";

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "pending" },
  spec: {
    containers: [
      { name: "main", image: "busybox", command: ["sh", "-c", "echo up; sleep infinity | nc -l -p 8080 >/dev/null"] },
    ],
  },
};
const HELD = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "held", finalizers: ["example.com/hold"] } };
const FOREVER = { timeoutMs: 3_600_000 };

/** Starts calls that never end by themselves. `cluster` needs the option `requests: true`, so that faults hit them. */
export async function expectStopToRejectPendingCalls(
  cluster: Cluster | ThreadCluster,
  stop: () => Promise<void>,
): Promise<void> {
  await cluster.apply([POD, HELD]);
  const { status } = await cluster.wait("pod/pending", "ready", FOREVER);
  const lines = cluster.logs(POD, { follow: true });
  await lines.next();
  cluster.fault({ verb: "list", resource: "secrets", delayMs: 600_000 });
  const outcomes = Object.entries({
    wait: cluster.wait("pod/never", "ready", FOREVER),
    predicate: cluster.wait(POD, () => new Promise<boolean>(() => {}), FOREVER),
    delete: cluster.delete(HELD, FOREVER),
    exec: cluster.exec(POD, ["sh", "-c", "touch /tmp/started; sleep infinity"]),
    fetch: cluster.fetch(`http://${status?.podIP}:8080`),
    logs: lines.next(),
    delayed: cluster.list("secrets"),
  }).map(([name, call]) => [name, call.catch((error: Error) => error.message)] as const);
  await waitFor(async () => expect((await cluster.exec(POD, ["ls", "/tmp/started"])).code).toBe(0));
  await stop();
  for (const [name, outcome] of outcomes) expect(await outcome, name).toBe("this cluster has stopped");
}
