import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { freePort } from "../../support/ports.js";
import { libraryTarget, must } from "../parity/target.js";

async function start(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, clock: "manual", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

describe("the ports of a fork", () => {
  it("differ from those in its origin's options", async () => {
    const origin = await start({
      publishIngress: { port: await freePort(), tlsPort: await freePort() },
      dns: { grpc: { port: await freePort() }, extra: { verified: await freePort() } },
    });
    const ports = [origin, await origin.fork()].flatMap(({ ingress, grpcPort, dnsExtra }) => [
      ...[ingress?.port, ingress?.tlsPort],
      ...[grpcPort, dnsExtra.verified],
    ]);
    expect(new Set(ports.filter(Boolean)).size).toBe(8);
  });

  it("serve Ingresses for a client of the control API, until the fork is deleted", async () => {
    const origin = libraryTarget(await start({ publishIngress: { port: 0 } }));
    const { id, ingress } = await must(origin, "POST", "/mockube/forks");
    expect((await fetch(`http://${ingress}`)).status).toBe(404);
    await must(origin, "DELETE", `/mockube/forks?id=${id}`);
    await expect(fetch(`http://${ingress}`)).rejects.toThrow();
  });

  it("stay in the API server's endpoints when a snapshot of the untouched fork is restored", async () => {
    const fork = await (await start({})).fork();
    await fork.restore(await fork.snapshot());
    expect((await fork.get("endpointslice/kubernetes")).ports?.[0].port).toBe(fork.port);
  });
});
