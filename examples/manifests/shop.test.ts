import { fileURLToPath } from "node:url";
import { test as clusterTest } from "mockube/vitest";
import { describe, expect } from "vitest";

const namespace = "shop";
/** Each test gets a cluster of its own, in which the manifests are applied. */
const test = clusterTest.extend({ clusterOptions: { from: fileURLToPath(new URL("shop", import.meta.url)) } });

describe("the shop's manifests", () => {
  test("bring up two pods", async ({ cluster }) => {
    const { status } = await cluster.wait("deployment/web", "ready", { namespace });
    expect(status?.availableReplicas).toBe(2);
  });

  test("hand the settings to the program", async ({ cluster }) => {
    const { stdout } = await cluster.exec("deployment/web", ["sh", "-c", "echo $GREETING"], { namespace });
    expect(stdout).toBe("hello\n");
  });

  test("have a Service that finds the pods", async ({ cluster }) => {
    const { spec } = await cluster.get("service/web", { namespace });
    expect(await cluster.list("pods", { namespace, labels: spec.selector })).toHaveLength(2);
  });

  test("say what is wrong when a container crashes", async ({ cluster }) => {
    const crashing = { name: "job", image: "busybox:1.36", command: ["sh", "-c", "echo no database; exit 1"] };
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "import", namespace },
      spec: { containers: [crashing] },
    });
    await cluster.wait("pod/import", (pod) => Boolean(pod.status?.containerStatuses?.[0].lastState?.terminated), {
      namespace,
    });
    await expect(cluster.wait("pod/import", "ready", { namespace, timeoutMs: 500 })).rejects.toThrow("no database");
  });
});
