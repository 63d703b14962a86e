import { type AddressInfo, connect, createServer, type Server } from "node:net";
import type { Duplex } from "node:stream";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectThrough, type Target } from "../../../server/egress/proxy.js";
import { httpProxy, type RunningProxy, socksProxy } from "../../support/proxy.js";

/** The target server sends "hello" first, which the proxy handshake must not swallow. */
let far: Server;
const farPort = (): number => (far.address() as AddressInfo).port;
const proxies: RunningProxy[] = [];
const kept = async (proxy: Promise<RunningProxy>): Promise<RunningProxy> => {
  proxies.push(await proxy);
  return proxy;
};
beforeAll(async () => {
  far = createServer((socket) => void socket.resume().end("hello"));
  await new Promise<void>((resolve) => far.listen(0, "127.0.0.1", resolve));
});
afterAll(async () => {
  await Promise.all(proxies.map((proxy) => proxy.stop()));
  await new Promise((resolve) => far.close(resolve));
});

const TARGET: Target = { protocol: "https:", host: "far.example", port: 6443 };
const open = ({ host, port }: { host: string; port: number }): Promise<Duplex> =>
  new Promise((resolve, reject) => {
    const socket = connect(port, host, () => resolve(socket)).on("error", reject);
  });
async function connectionResult(proxy: string, target: Target = TARGET): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of await connectThrough(new URL(proxy), target, open)) parts.push(part);
  return Buffer.concat(parts).toString();
}

describe("connectThrough", () => {
  it("tunnels through an HTTP proxy, with and without credentials", async () => {
    const { port, requests } = await kept(httpProxy(farPort));
    expect(await connectionResult(`http://127.0.0.1:${port}`)).toBe("hello");
    expect(await connectionResult(`http://jane:p%40ss@127.0.0.1:${port}`, { ...TARGET, host: "2001:db8::1" })).toBe(
      "hello",
    );
    expect(requests).toEqual([
      "CONNECT far.example:6443",
      `CONNECT [2001:db8::1]:6443 Basic ${Buffer.from("jane:p@ss").toString("base64")}`,
    ]);
  });
  it("tunnels through a SOCKS5 proxy and leaves name resolution to it", async () => {
    const { port, requests } = await kept(socksProxy(farPort));
    expect(await connectionResult(`socks5://127.0.0.1:${port}`)).toBe("hello");
    expect(
      await connectionResult(`socks5://127.0.0.1:${port}`, { ...TARGET, protocol: "http:", host: "192.0.2.1" }),
    ).toBe("hello");
    expect(requests).toEqual(["far.example:6443", "192.0.2.1:6443"]);
  });
  it("authenticates to a SOCKS5 proxy with a password", async () => {
    const { port, requests } = await kept(socksProxy(farPort, { login: "jane:secret" }));
    expect(await connectionResult(`socks5://jane:secret@127.0.0.1:${port}`)).toBe("hello");
    expect(requests).toEqual(["jane:secret", "far.example:6443"]);
    await expect(connectionResult(`socks5://jane:wrong@127.0.0.1:${port}`)).rejects.toThrow(
      "username/password authentication failed",
    );
    await expect(connectionResult(`socks5://127.0.0.1:${port}`)).rejects.toThrow("unsupported authentication method 2");
  });
  it("reports a proxy that refuses, is unreachable or has an unsupported scheme", async () => {
    const { port } = await kept(httpProxy(farPort, { refusal: "HTTP/1.1 403 Not here" }));
    await expect(connectionResult(`http://127.0.0.1:${port}`)).rejects.toThrow(/^Not here$/);
    const socks = await kept(socksProxy(farPort, { answer: 4 }));
    await expect(connectionResult(`socks5://127.0.0.1:${socks.port}`)).rejects.toThrow(
      `socks connect tcp 127.0.0.1:${socks.port}->far.example:6443: unknown error host unreachable`,
    );
    await expect(connectionResult(`http://127.0.0.1:${farPort()}`)).rejects.toThrow("EOF");
    await expect(connectionResult("http://127.0.0.1:1")).rejects.toThrow(/^proxyconnect tcp: .*ECONNREFUSED/);
    await expect(connectionResult("ftp://127.0.0.1:1")).rejects.toThrow(
      "the proxy ftp://127.0.0.1:1 is not supported: it must have http, https or socks5",
    );
  });
});
