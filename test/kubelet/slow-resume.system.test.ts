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
