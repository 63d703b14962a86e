import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../cluster/index.js";

/** Computes for longer than a fork waits for its controllers, as any start can on a busy machine. */
const SLOW_SERVER = "end=$(($(date +%s) + 4)); while [ $(date +%s) -lt $end ]; do :; done; exec redis-server";

it("holds a request for a ready pod in a fork until its slow server is back", async () => {
  const origin = await startCluster();
  onTestFinished(() => origin.stop());
  const readinessProbe = { tcpSocket: { port: 6379 }, periodSeconds: 1 };
  const containers = [{ name: "main", image: "redis:7", command: ["sh", "-c", SLOW_SERVER], readinessProbe }];
  await origin.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "slow" }, spec: { containers } });
  await origin.wait("pod/slow", "ready");

  const fork = await origin.fork();
  await fork.wait("pod/slow", "ready");
  expect(await fork.exec("pod/slow", ["redis-cli", "ping"])).toMatchObject({ stdout: "PONG\n", stderr: "" });
});

it.each([
  ["pod/slow-0", "ready"],
  ["pod/slow-0", "condition=Ready"],
  ["statefulset/slow", "ready"],
] as const)("waits for %s to be %s in a fork, if only the server's second start is slow", async (target, state) => {
  const origin = await startCluster({ clock: "skipping" });
  onTestFinished(() => origin.stop());
  const script = "if [ -f /data/started ]; then sleep 20; fi; touch /data/started; exec redis-server";
  const container = {
    name: "main",
    image: "redis:7",
    command: ["sh", "-c", script],
    readinessProbe: { tcpSocket: { port: 6379 } },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const labels = { app: "slow" };
  const template = { metadata: { labels }, spec: { containers: [container], volumes: [{ name: "data" }] } };
  const spec = { selector: { matchLabels: labels }, template };
  await origin.apply({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "slow" }, spec });
  await origin.wait("statefulset/slow", "ready");

  const fork = await origin.fork();
  await fork.wait(target, state);
  expect(await fork.exec("pod/slow-0", ["redis-cli", "ping"])).toMatchObject({ stdout: "PONG\n", stderr: "" });
});
