import { describe, expect, it } from "vitest";
import type { NetworkAddress } from "../../containers/contract/index.js";
import type { VirtualNetworkOptions } from "../../simulation/kernel/network/routes.js";
import { VirtualNetwork } from "../../simulation/kernel/network/virtual-network.js";
import { cluster, execute } from "./containers.js";

const AGNHOST = "registry.k8s.io/e2e-test-images/agnhost:2.57";
const NETSHOOT = "docker.io/nicolaka/netshoot:latest";
const SERVER = "10.244.1.3";

describe("UDP between pods", () => {
  it.each([
    ["gets a hostname reply with BusyBox nc", "busybox", `echo hostname | nc -u -w 1 ${SERVER} 8081`, 0, "web"],
    ["gets an echo reply with BusyBox nc", "busybox", `echo echo Hello | nc -u -w 1 ${SERVER} 8081`, 0, "hello"],
    ["gets no reply from a closed port", "busybox", `echo hostname | nc -u -w 1 ${SERVER} 8082`, 0, ""],
    ["gets a reply with OpenBSD nc", NETSHOOT, `echo hostname | nc -u -w 1 ${SERVER} 8081`, 0, "web"],
    [
      "detects an open port with nc -z",
      NETSHOOT,
      `nc -zvu ${SERVER} 8081 2>&1`,
      0,
      `Connection to ${SERVER} 8081 port [udp/*] succeeded!\n`,
    ],
    ["detects a closed port with nc -z", NETSHOOT, `nc -zvu ${SERVER} 8082 2>&1`, 1, ""],
    ["succeeds with agnhost connect", AGNHOST, `/agnhost connect --protocol udp --timeout 3s ${SERVER}:8081`, 0, ""],
    [
      "reports REFUSED with agnhost connect",
      AGNHOST,
      `/agnhost connect --protocol udp --timeout 3s ${SERVER}:8082 2>&1`,
      1,
      "REFUSED\n",
    ],
    [
      "supports netexec's /dial",
      NETSHOOT,
      `curl -s "${SERVER}:8080/dial?host=${SERVER}&port=8081&protocol=udp&request=serverport&tries=2"`,
      0,
      '{"responses":["8081","8081"]}',
    ],
  ])("%s", async (_name, image, script, code, out) => {
    const { start, clock } = cluster();
    const server = start({ image: AGNHOST, args: ["netexec"], hostname: "web", address: SERVER });
    await server.container.whenIdle();
    const { container } = start({
      image: image === "busybox" ? "docker.io/library/busybox:1.36" : image,
      command: ["sleep", "100000"],
    });
    const result = execute(container, ["sh", "-c", script]);
    await container.whenIdle();
    clock.advance(1000);
    expect(await result).toMatchObject({ code, out });
  });

  it("serve-hostname answers over TCP and UDP at the same port", async () => {
    const { start, clock } = cluster();
    await start({
      image: AGNHOST,
      args: ["serve-hostname", "--http=false", "--tcp", "--udp"],
      hostname: "web",
      address: SERVER,
    }).container.whenIdle();
    const { container } = start({ image: NETSHOOT, command: ["sleep", "100000"] });
    for (const flag of ["-t", "-u"]) {
      const result = execute(container, [
        "sh",
        "-c",
        `echo hostName | nc -v ${flag} -w 2 ${SERVER} 9376 2>/dev/null | head -c 3`,
      ]);
      await container.whenIdle();
      clock.advance(2000);
      expect(await result).toMatchObject({ out: "web" });
    }
  });

  it("porter serves only the UDP ports in its environment", async () => {
    const { start } = cluster();
    await start({
      image: AGNHOST,
      args: ["porter"],
      env: { SERVE_UDP_PORT_81: "foo", SERVE_PORT_80: "bar" },
      address: SERVER,
    }).container.whenIdle();
    const { container } = start({ image: AGNHOST, args: ["pause"] });
    const connect = (port: number) =>
      execute(container, ["/agnhost", "connect", "--protocol=udp", "--timeout=3s", `${SERVER}:${port}`]);
    expect(await connect(81)).toMatchObject({ code: 0 });
    expect(await connect(80)).toMatchObject({ code: 1, error: "REFUSED\n" });
  });

  it("nc -u -l replies to the first sender", async () => {
    const { start, clock } = cluster();
    const { container, out } = start({ command: ["sh", "-c", "echo welcome | nc -u -l -p 5000"] });
    await container.whenIdle();
    const client = start({ command: ["sleep", "100000"], address: SERVER });
    const result = execute(client.container, ["sh", "-c", "echo hello | nc -u -w 1 10.244.1.2 5000"]);
    await client.container.whenIdle();
    clock.advance(1000);
    expect([(await result).out, out.text]).toEqual(["welcome\n", "hello\n"]);
  });
});

describe("UDP and services", () => {
  const SERVICE: NetworkAddress = { address: "10.96.0.9", port: 53 };
  const ENDS = [1, 2].map((last) => ({ address: `10.244.2.${last}`, port: 5353 }));
  /** What each of two endpoints is sent, and what the client hears. */
  function createNetwork(options: VirtualNetworkOptions = {}) {
    let turn = 0;
    const route: VirtualNetworkOptions["route"] = ({ address }) =>
      address === SERVICE.address ? { endpoints: turn++ % 2 ? ENDS : ENDS.toReversed() } : undefined;
    const wires = new VirtualNetwork({ route, ...options });
    const at = (address: string) => wires.createStack(address, async () => undefined);
    const heard: string[] = [];
    for (const { address, port } of ENDS) {
      const own = at(address).bind(port, (message, from) => {
        heard.push(`${address} ${from.address}`);
        void own.send(message, from.address, from.port);
      });
    }
    const answers: string[] = [];
    const client = at("10.244.1.2").bind(
      0,
      (message, from) => void answers.push(`${Buffer.from(message)} ${from.address}:${from.port}`),
    );
    return {
      client,
      heard,
      answers,
      send: (text: string) => client.send(Buffer.from(text), SERVICE.address, SERVICE.port),
    };
  }
  it("keeps a client on one endpoint and replies from the Service address", async () => {
    const { send, heard, answers } = createNetwork();
    for (const text of ["a", "b", "c"]) expect(await send(text)).toBe(true);
    expect(new Set(heard).size).toBe(1);
    expect(answers).toEqual(["a 10.96.0.9:53", "b 10.96.0.9:53", "c 10.96.0.9:53"]);
  });
  it("silently drops datagrams that a policy denies, but not replies", async () => {
    const [stopped, open] = [
      createNetwork({ isAllowedByPolicy: () => false }),
      createNetwork({ isAllowedByPolicy: (from) => from === "10.244.1.2" }),
    ];
    expect([await stopped.send("a"), stopped.heard, stopped.answers]).toEqual([true, [], []]);
    expect([await open.send("a"), open.heard.length, open.answers.length]).toEqual([true, 1, 1]);
  });
});

describe("a UDP flow from before a NetworkPolicy", () => {
  const server = { address: "10.244.1.3", port: 53 };
  const client = { address: "10.244.1.2", port: 5000 };

  function startEcho() {
    const state = { isAllowed: true, heard: "" };
    const network = new VirtualNetwork({ isAllowedByPolicy: () => state.isAllowed });
    const stackOf = (address: string) => network.createStack(address, async () => undefined);
    const echo = stackOf(server.address).bind(server.port, (bytes, from) => {
      state.heard += Buffer.from(bytes);
      void echo.send(bytes, from.address, from.port);
    });
    return { state, network, bindClient: () => stackOf(client.address).bind(client.port, () => {}) };
  }

  it("continues, but not for a new socket on the same port", async () => {
    const { state, bindClient } = startEcho();
    const first = bindClient();
    await first.send(Buffer.from("a"), server.address, server.port);
    state.isAllowed = false;
    await first.send(Buffer.from("b"), server.address, server.port);
    first.close();
    await bindClient().send(Buffer.from("c"), server.address, server.port);
    expect(state.heard).toBe("ab");
  });

  it("ends when a real pod's port has been idle", async () => {
    const { state, network } = startEcho();
    let now = 0;
    const relay = network.relayUdp({
      serves: (address) => address === client.address,
      now: () => now,
      deliver() {},
      onServersChanged() {},
    });
    await relay.send(Buffer.from("a"), client, server);
    await new Promise(setImmediate);
    state.isAllowed = false;
    await relay.send(Buffer.from("b"), client, server);
    now += 120_000;
    await relay.send(Buffer.from("c"), client, server);
    expect(state.heard).toBe("ab");
  });
});
