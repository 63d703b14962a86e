import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import type { NetworkAddress } from "../../containers/contract/index.js";
import type { SocketPeer } from "../../simulation/kernel/network/routes.js";
import { VirtualNetwork } from "../../simulation/kernel/network/virtual-network.js";
import { server } from "./commands/names.js";
import { cluster, execute } from "./containers.js";

const SIMULATED = { image: "example.com/shop:2", address: "10.244.1.3" };
const TEXT = `mockube simulates this container: shop
This is a placeholder for ${SIMULATED.image} in web-0: the image's program did not run, and its probes are assumed to pass.
To run it, start mockube with --name real-shop --environment local --real-images example.com/shop (needs Linux and Podman), or see mockube run --help.
`;

describe("a placeholder container's ports", () => {
  it.each([
    ["answer GET on any port", "curl -s 10.244.1.3:8080/any/page", 0, TEXT],
    [
      "answer HEAD",
      "curl -sI 10.244.1.3",
      0,
      `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: ${TEXT.length}\r\nConnection: close\r\n\r\n`,
    ],
    ["answer POST", "curl -s -d a=1 10.244.1.3:1", 0, TEXT],
    ["accept non-HTTP data without a reply", "echo hello | nc 10.244.1.3 5000", 0, ""],
    ["appear open to nc -z", "nc -z 10.244.1.3 80", 0, ""],
    ["are not open on other pods", "nc -z 10.244.1.2 80", 1, ""],
  ])("%s", async (_name, script, code, out) => {
    const { start } = cluster();
    await start(SIMULATED).container.whenIdle();
    const { container } = start({ image: "docker.io/nicolaka/netshoot:latest", command: ["sleep", "100000"] });
    expect(await execute(container, ["sh", "-c", script])).toMatchObject({ code, out });
  });
  it("do not shadow ports of the pod's other containers", async () => {
    const { start } = cluster();
    await start(SIMULATED).container.whenIdle();
    const { container } = start({ image: "docker.io/library/nginx:1.27", address: SIMULATED.address });
    await container.whenIdle();
    const curl = async (port: number): Promise<string> =>
      (await execute(container, ["curl", "-s", `localhost:${port}`])).out;
    expect([await curl(80), await curl(81)]).toEqual([expect.stringContaining("Welcome to nginx!"), TEXT]);
  });
  it("are limited to the declared ones on a shared address", async () => {
    const { start, containers } = cluster();
    const { container } = start({ ...SIMULATED, ports: [9100] });
    await container.whenIdle();
    await start({ ...SIMULATED, ports: [9200, 9100] }).container.whenIdle();
    await containers.connect(SIMULATED.address, 9100);
    await expect(containers.connect(SIMULATED.address, 9200)).rejects.toThrow("Connection refused");
    container.signal("TERM");
    await container.exited;
    await expect(containers.connect(SIMULATED.address, 9100)).rejects.toThrow("Connection refused");
  });
});

describe("client addresses", () => {
  it("are logged for loopback, another pod and the node", async () => {
    const { start, containers } = cluster();
    const { container, out } = start({ image: "docker.io/library/nginx:1.27", address: "10.244.1.3" });
    await container.whenIdle();
    await execute(container, ["curl", "-s", "localhost"]);
    await execute(start({ image: "docker.io/nicolaka/netshoot:latest", command: ["sleep", "100000"] }).container, [
      "curl",
      "-s",
      "10.244.1.3",
    ]);
    const connection = await containers.connect("10.244.1.3", 80, "10.244.1.1");
    connection.write("GET / HTTP/1.0\r\n\r\n");
    await text(connection);
    expect(out.text.match(/^[\d.]+(?= - - )/gm)).toEqual(["127.0.0.1", "10.244.1.2", "10.244.1.1"]);
  });
});

describe("connections from outside of the pods", () => {
  const routes = new Map<string, readonly NetworkAddress[] | "lost">([
    ["10.96.0.9:80", [{ address: "10.244.1.3", port: 8080 }]],
    ["10.96.0.9:81", "lost"],
    ["10.96.0.10:80", []],
  ]);
  it.each([
    ["reach a pod", "10.244.1.3", 8080, "172.18.0.1"],
    ["reach a Service", "10.96.0.9", 80, "172.18.0.1"],
    ["are refused on a closed port", "10.244.1.3", 81, "ECONNREFUSED"],
    ["time out on a port that the Service does not expose", "10.96.0.9", 81, "ETIMEDOUT"],
    ["are refused by a Service without endpoints", "10.96.0.10", 80, "ECONNREFUSED"],
    ["fail with EHOSTUNREACH for an unassigned address", "10.244.9.9", 80, "EHOSTUNREACH"],
    ["fail with EHOSTUNREACH for loopback", "127.0.0.1", 8080, "EHOSTUNREACH"],
  ])("%s", async (_what, address, port, expected) => {
    const wires = new VirtualNetwork({
      route: ({ address, port }) => {
        const places = routes.get(`${address}:${port}`);
        return typeof places === "object" ? { endpoints: places } : places;
      },
      wake: async (to) => to === "10.244.1.3",
    });
    wires
      .createStack("10.244.1.3", async () => undefined)
      .listen(8080, (connection) => void connection.end((connection as Duplex & SocketPeer).remoteAddress));
    const answer = await wires.dial(address, port, "172.18.0.1").then(text, ({ code }) => code);
    expect(answer).toBe(expected);
  });
});

describe("the nc of netcat-openbsd", () => {
  it.each([
    ["nc -zv 10.244.1.3 80", 0, "", "Connection to 10.244.1.3 80 port [tcp/http] succeeded!\n"],
    [
      "echo hostName | nc -v -t -w 2 web 80",
      0,
      "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n",
      "Connection to web (10.244.1.3) 80 port [tcp/http] succeeded!\n",
    ],
    ["nc -zv web 81", 1, "", "nc: connect to web (10.244.1.3) port 81 (tcp) failed: Connection refused\n"],
    ["nc -z web 79-81", 0, "", ""],
    ["nc -z nowhere 80", 1, "", 'nc: getaddrinfo for host "nowhere" port 80: Name does not resolve\n'],
  ])("prints the expected output for %s", async (script, code, out, error) => {
    const { start } = cluster(undefined, { ask: server() });
    await start({
      image: "registry.k8s.io/e2e-test-images/agnhost:2.57",
      args: ["netexec", "--http-port=80"],
      address: "10.244.1.3",
    }).container.whenIdle();
    const hosts = { path: "/etc/hosts", source: { kind: "file", content: () => "10.244.1.3 web\n" } } as const;
    const resolver = { path: "/etc/resolv.conf", source: { kind: "file", content: () => "" } } as const;
    const { container } = start({ image: "registry.k8s.io/e2e-test-images/agnhost:2.57", mounts: [hosts, resolver] });
    expect(await execute(container, ["sh", "-c", script])).toEqual({ code, out, error });
  });
});
