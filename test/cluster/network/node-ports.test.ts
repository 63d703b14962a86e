import { createSocket } from "node:dgram";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { pollUntil } from "../../support/cluster.js";

const service = (name: string, nodePort: number, more: object = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { type: "NodePort", selector: { app: "web" }, ports: [{ port: 80, nodePort }], ...more },
});
const pod = (name: string, image: string, more: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name, image, ...more }] },
});

/** The response body, or the error code. */
const fetchHostname = (port: number): Promise<string> =>
  fetch(`http://127.0.0.1:${port}/hostname`, { headers: { connection: "close" } }).then(
    (response) => response.text(),
    ({ cause }) => cause.code,
  );

/** Sends a datagram from a new socket and returns the reply with its source port. Resends until the port is open. */
const sendDatagram = async (port: number, message: string): Promise<string> => {
  const socket = createSocket("udp4");
  const answered = new Promise<string>((resolve) =>
    socket.on("message", (answer, from) => resolve(`${answer} from ${from.port}`)),
  );
  const again = setInterval(() => socket.send(message, port, "127.0.0.1"), 50);
  socket.send(message, port, "127.0.0.1");
  return answered.finally(() => {
    clearInterval(again);
    socket.close();
  });
};

/** In the range of node ports; other tests may have one of them. */
const [FIRST, SECOND, LOCAL] = [31_874, 31_875, 31_876];
let cluster: Cluster;
let stranger: Server;
const warnings: string[] = [];
beforeEach(async () => {
  warnings.length = 0;
  stranger = createServer((_, response) => void response.end("a stranger"));
  await new Promise<void>((resolve) => stranger.listen(SECOND, "127.0.0.1", resolve));
  cluster = await startCluster({ nodes: 3, environment: "kind", publishNodePorts: (line) => warnings.push(line) });
  await cluster.apply([
    pod("web", "registry.k8s.io/e2e-test-images/agnhost:2.57", { args: ["netexec", "--http-port=80"] }),
    pod("client", "busybox", { command: ["sleep", "infinity"] }),
  ]);
  for (const name of ["web", "client"]) await cluster.wait(`pod/${name}`, "ready");
});
afterEach(async () => {
  await cluster?.stop();
  await new Promise((resolve) => stranger.close(resolve));
});

describe("published node ports", () => {
  it("opens and closes host ports with their Services", async () => {
    expect(await fetchHostname(FIRST)).toBe("ECONNREFUSED");
    await cluster.apply(service("web", FIRST));
    expect(
      await pollUntil(
        () => fetchHostname(FIRST),
        (text) => text === "web",
      ),
    ).toBe("web");
    await cluster.apply(service("local", LOCAL, { externalTrafficPolicy: "Local" }));
    expect(
      await pollUntil(
        () => fetchHostname(LOCAL),
        (text) => text === "web",
      ),
    ).toBe("web");
    await cluster.client.resource({ group: "", version: "v1", resource: "services" }).delete("default", "web");
    // a request during the close is reset instead of refused
    await pollUntil(
      () => fetchHostname(FIRST),
      (text) => text === "ECONNREFUSED",
    );
  });

  it.each(["Cluster", "Local"])(
    "forwards UDP both ways with externalTrafficPolicy %s",
    async (externalTrafficPolicy) => {
      const ports = [{ port: 81, targetPort: 8081, nodePort: FIRST, protocol: "UDP" }];
      await cluster.apply(service("datagrams", 0, { ports, externalTrafficPolicy }));
      const both = await Promise.all(["hostname", "echo Hello"].map((message) => sendDatagram(FIRST, message)));
      expect(both).toEqual([`web from ${FIRST}`, `hello from ${FIRST}`]);
    },
  );

  it("opens a port that has become free when its URL is requested", async () => {
    await cluster.apply(service("web", SECOND));
    await cluster.check();
    expect((await cluster.why("service/web")).unpublished).toContain(String(SECOND));
    await new Promise((resolve) => stranger.close(resolve));
    expect((await cluster.why("service/web")).urls).toEqual([`http://127.0.0.1:${SECOND}`]);
    expect([await fetchHostname(SECOND), warnings.length]).toEqual(["web", 1]);
  });

  it("gives the URL of a database's port that database's scheme", async () => {
    await cluster.apply(service("cache", 0, { ports: [{ port: 6379, nodePort: FIRST }] }));
    expect((await cluster.why("service/cache")).urls).toEqual([`redis://127.0.0.1:${FIRST}`]);
  });

  it("warns about a host port that is already in use", async () => {
    await cluster.apply(service("late", SECOND));
    await pollUntil(
      () => warnings.length,
      (count) => count > 0,
    );
    expect(warnings).toEqual([
      `the node port ${SECOND} of service default/late is not open on 127.0.0.1: it is in use by another program`,
    ]);
    expect(await fetchHostname(SECOND)).toBe("a stranger");
  });

  it("routes pods through any node IP, and never to the host", async () => {
    const { port } = stranger.address() as AddressInfo;
    await cluster.apply(service("web", port));
    await cluster.settle();
    const nodes = await cluster.list("nodes");
    const run = (url: string) => cluster.exec("pod/client", ["wget", "-qO-", "-T", "1", url]);
    for (const { status } of nodes)
      expect(await run(`http://${status?.addresses?.[0]?.address}:${port}/hostname`)).toMatchObject({ stdout: "web" });
    for (const host of ["127.0.0.1", "localhost"]) {
      const { code, stdout } = await run(`http://${host}:${port}/`);
      expect([host, code, stdout]).toEqual([host, 1, ""]);
    }
  });
});
