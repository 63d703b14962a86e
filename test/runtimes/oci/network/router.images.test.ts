import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { describe, expect, it, vi } from "vitest";
import { PodAttachment } from "../../../../runtimes/oci/network/attachment.js";
import type { ConnectError } from "../../../../simulation/kernel/network/connect-error.js";
import { container, countProcesses, exitOf, ONCE, pod, script, startPod } from "../../fixtures.js";
import { SERVING, SMALL, shell } from "../fixtures.js";
import { BRIEFLY, breakNft, startPeers } from "./peers.js";

const SERVICE_IP = "10.96.5.1";
const UNUSED = "10.244.1.250";
const NO_GRACE = { terminationGracePeriodSeconds: 0 };
const tcp = (address: string, port = 80) => ({ address, port, protocol: "TCP" as const });
const udp = (address: string, port = 80) => ({ address, port, protocol: "UDP" as const });
const service = (app: string, ports: readonly object[]) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "front" },
  spec: { clusterIP: SERVICE_IP, selector: { app }, ports },
});
const deny = (app: string, direction = "Ingress") => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: `isolate-${app}` },
  spec: { podSelector: { matchLabels: { app } }, policyTypes: [direction] },
});
const helperPid = (pattern: string): number =>
  Number(execFileSync("pgrep", ["-nf", "-P", String(process.pid), pattern]));

describe("the router of real pods", () => {
  it("answers pings only for addresses in use, and moves a UDP flow off a removed endpoint", async () => {
    const { cluster, add, rulesApplied } = await startPeers();
    const [client, first, , simulated] = await Promise.all([
      add("client", "real"),
      add("first", "real"),
      add("second", "real"),
      add("simulated", "simulated"),
    ]);
    for (const name of ["simulated", "first", "second"]) {
      await cluster.apply(service(name, [{ port: 80, protocol: "UDP" }]));
      await cluster.settle();
      await rulesApplied();
      await expect
        .poll(() => client.call({ ...udp(SERVICE_IP), sourcePort: 5000 }, 1000))
        .toBe(`${name}:80 ${client.address}`);
    }
    for (const { address } of [first, simulated])
      expect(await shell(cluster, "client", `ping -c1 ${address}`)).toContain("1 packets received");
    await cluster.delete("pod/first");
    await expect.poll(() => client.call(tcp(first.address), 1000)).toBe("unreachable");
    expect(await shell(cluster, "client", `ping -c1 -W1 ${UNUSED} & ping -c1 -W1 ${first.address}; wait`)).toMatch(
      / 0 packets received.* 0 packets received/s,
    );
  });

  it("carries TCP and UDP to and from a node's network, and to host ports", async () => {
    const { cluster, add, rulesApplied } = await startPeers({ nodes: 2 });
    const ports = ["TCP", "UDP"].map((protocol) => ({ protocol, containerPort: 81, hostPort: 8081 }));
    const [node, farNode, app, client, simulated] = await Promise.all([
      add("node", "real", { nodeName: "node-0", hostNetwork: true }),
      add("far", "real", { nodeName: "node-1", hostNetwork: true }),
      add("app", "real", { nodeName: "node-0", ports }),
      add("client", "real"),
      add("simulated", "simulated"),
    ]);
    for (const to of [tcp, udp]) {
      await expect.poll(() => node.call(to("127.0.0.1", 8081), 1000)).toBe(`app:81 ${node.address}`);
      for (const { call, address } of [node, farNode, client, simulated]) {
        await expect.poll(() => call(to(node.address), 1000)).toBe(`node:80 ${address}`);
        await expect.poll(() => call(to(node.address, 8081), 1000)).toBe(`app:81 ${address}`);
      }
    }
    await cluster.apply([deny("app"), deny("node")]);
    await rulesApplied();
    expect(await farNode.call(tcp(app.address), BRIEFLY)).toBe("silent");
    expect(await node.call(tcp(app.address))).toBe(`app:80 ${node.address}`);
    expect(await farNode.call(tcp(node.address))).toBe(`node:80 ${farNode.address}`);
  });

  it("applies a policy before the first process, and gives a fork its own rules", async () => {
    const { cluster, rulesApplied } = await startPeers();
    const [web] = await Promise.all(["web", "client"].map((name) => startPod(cluster, name, SERVING)));
    const fork = await cluster.fork();
    await cluster.apply([
      deny("early", "Egress"),
      deny("client", "Egress"),
      pod("early", { ...SMALL, ...script(`nc -w1 ${web} 80`) }, ONCE),
    ]);
    await exitOf(cluster, "early");
    expect(await cluster.logs("pod/early")).toContain("timed out");
    await rulesApplied();
    await Promise.all(["web", "client"].map((name) => fork.wait(`pod/${name}`, "ready")));
    expect(await shell(fork, "client", `wget -qO- ${web}`)).toBe("hello\n");
    await cluster.stop();
    await expect.poll(() => countProcesses("monitor trace") + countProcesses('what === "knock"')).toBe(0);
  });

  it("enforces policies while nft fails, and repairs its rules and helpers", async () => {
    const { cluster, add, notices } = await startPeers();
    const [client, server] = await Promise.all([add("client", "real"), add("server", "real")]);
    const failure = breakNft(() => "out of memory");
    await cluster.apply(deny("server"));
    await expect.poll(() => notices.join()).toMatch(/cannot update the network rules.*out of memory/);
    const expectDenied = async () =>
      expect(await Promise.all([tcp, udp].map((to) => client.call(to(server.address), BRIEFLY)))).toEqual([
        "silent",
        "silent",
      ]);
    await expectDenied();
    const relayed = vi.spyOn(PodAttachment.prototype, "connect");
    const isRelayed = async (): Promise<boolean> => {
      relayed.mockClear();
      expect(await server.call(tcp(client.address))).toBe(`client:80 ${server.address}`);
      return relayed.mock.calls.length > 0;
    };
    expect(await isRelayed()).toBe(true);
    failure.mockRestore();
    await expect.poll(isRelayed).toBe(false);

    for (const helper of ["monitor trace", "knock"]) process.kill(helperPid(helper), "SIGKILL");
    await expectDenied();
    for (const helper of ["nft monitor", "a socket broker"])
      await expect.poll(() => notices.join()).toContain(`${helper} has ended`);
    expect(await client.call(tcp(UNUSED))).toBe("unreachable");
  });

  it("starts again after a failed start, and takes more rules than fit in one batch", async () => {
    const { cluster, add, notices, rulesApplied } = await startPeers();
    const failure = breakNft(() => "out of memory");
    await cluster.apply(pod("unlucky", SERVING, ONCE));
    expect((await exitOf(cluster, "unlucky"))?.message).toContain("out of memory");
    failure.mockRestore();
    const server = await add("server", "real");
    notices.length = 0;
    await cluster.apply(
      service(
        "server",
        Array.from({ length: 100 }, (_, index) => ({ name: `p${index}`, port: index + 1, targetPort: 80 })),
      ),
    );
    await cluster.patch("service/front", {
      spec: { externalIPs: Array.from({ length: 10 }, (_, index) => `192.0.2.${index + 1}`) },
    });
    await cluster.settle();
    await rulesApplied();
    expect(await server.call(tcp("192.0.2.10", 100))).toMatch(/^server:80/);
    await cluster.delete("service/front");
    await rulesApplied();
    expect(await server.call(tcp("192.0.2.10", 100))).toBe("unreachable");
    expect(notices).toEqual([]);
  });

  it("tells why about closed ports and policies, until a connection succeeds", async () => {
    const { cluster, add } = await startPeers();
    await add("server", "real");
    await cluster.apply(service("server", [{ port: 8000, targetPort: 82 }]));
    await startPod(
      cluster,
      "client",
      { ...SMALL, ...script(`while :; do nc -w1 ${SERVICE_IP} 8000 || :; sleep 0.3; done`) },
      NO_GRACE,
    );
    const why = async () => JSON.stringify(await cluster.why("pod/client"));
    await expect.poll(why).toMatch(/8000.*\b82\b/);
    expect(await why()).toContain("server listens on 80");
    await expect.poll(why).toContain("[Refused]");
    const { text, details } = await cluster.why("pod/client");
    expect(details).toContainEqual(expect.stringContaining("in container main, its command: sh"));
    expect(text).not.toContain("its command");
    await cluster.apply(deny("server"));
    await expect.poll(why).toMatch(/8000.*isolate-server/);
    await cluster.delete("networkpolicy/isolate-server");
    await cluster.apply(service("server", [{ port: 8000, targetPort: 80 }]));
    await expect.poll(why).not.toContain("8000");

    await shell(cluster, "client", "nc -w1 front. 80 || :");
    await expect.poll(why).toMatch(/in pod client: the lookup of front\. failed.*front\.default.*the log of container/);
  });
});

describe("the relay between real and simulated pods", () => {
  it("passes on resets and early responses in both directions", async () => {
    const { cluster, add, stackAt } = await startPeers();
    const { address } = await add("simulated", "simulated");
    const stack = await stackAt(address);
    const servers = "nc -ll -p 80 -e sh -c 'read -r line; echo refused'";
    const real = await startPod(
      cluster,
      "real",
      { ...SMALL, ...script(servers), readinessProbe: { tcpSocket: { port: 80 } } },
      NO_GRACE,
    );
    for (let round = 0; round < 20; round++) {
      const connection = await stack.connect(real, 80);
      let response = "";
      connection.on("data", (chunk) => (response += chunk)).write("line\n".repeat(round % 2 ? 2 : 1_000_000));
      const [{ code }] = (await once(connection, "error")) as [ConnectError];
      expect([response, code]).toEqual(["refused\n", "ECONNRESET"]);
    }
    stack.listen(90, (socket) => socket.once("data", () => socket.end("refused\n", () => socket.destroy())));
    const upload = `seq 100000 >/tmp/body; for i in $(seq 20); do nc ${address} 90 -e sh -c '/bin/cat /tmp/body; head -1 >&2'; done 2>&1 | grep -cx refused`;
    expect(await shell(cluster, "real", upload)).toBe("20\n");

    const ending = new Promise((resolve) =>
      stack.listen(91, (socket) => socket.write("read\nunread\n", () => void text(socket).then(resolve, resolve))),
    );
    await shell(cluster, "real", `nc ${address} 91 -e sh -c 'read -r line'`);
    expect(await ending).toMatchObject({ code: "ECONNRESET" });
  });

  it("answers a client that reuses the port of a refused connection", async () => {
    const { cluster, add, rulesApplied } = await startPeers();
    const [client] = await Promise.all([add("client", "real"), add("server", "real")]);
    for (const app of ["absent", "absent", "server"]) {
      await cluster.apply(service(app, [{ port: 80 }]));
      await cluster.settle();
      await rulesApplied();
      const outcome = await client.call({ ...tcp(SERVICE_IP), sourcePort: 5000 });
      expect(outcome).toBe(app === "absent" ? "refused" : `server:80 ${client.address}`);
    }
  });

  it("drops an attempt that the client has given up", async () => {
    const { add, stackAt } = await startPeers();
    const [client, { address }] = await Promise.all([add("client", "real"), add("server", "simulated")]);
    const accept = vi.fn();
    (await stackAt(address)).listen(90, accept);
    const monitor = helperPid("monitor trace");
    process.kill(monitor, "SIGSTOP");
    expect(await client.call(tcp(address, 90), BRIEFLY)).toBe("silent");
    process.kill(monitor, "SIGCONT");
    expect(await client.call(tcp(address))).toBe(`server:80 ${client.address}`);
    expect(accept).not.toHaveBeenCalled();
  });

  it("reaches both kinds of container in one pod, and applies faults of DNS", async () => {
    const { cluster, add, stackAt } = await startPeers();
    const containers = [
      container({ ...SERVING, ports: [{ containerPort: 80 }] }),
      container({ name: "side", image: "peer" }),
    ];
    const [client, address] = await Promise.all([add("client", "real"), startPod(cluster, "both", {}, { containers })]);
    (await stackAt(address)).listen(90, (socket) => socket.end("sidecar"));
    expect(await client.call(tcp(address, 90))).toBe("sidecar");
    expect(await shell(cluster, "client", `wget -qO- ${address}`)).toBe("hello\n");
    const lookUp = () => shell(cluster, "client", "nslookup -type=a kubernetes.default.svc.cluster.local");
    expect(await lookUp()).toMatch(/10\.96\.0\.1$/m);
    cluster.fault({ dns: "NXDOMAIN" });
    expect(await lookUp()).toContain("NXDOMAIN");
  });
});
