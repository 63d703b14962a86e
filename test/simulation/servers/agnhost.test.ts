import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { connect as secure } from "node:tls";
import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

const IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.63.0";
const secret = {
  path: "/etc/secret",
  source: { kind: "files", files: () => [{ path: "data-1", content: "value-1", mode: 0o400 }] } as const,
};

describe("agnhost: commands", () => {
  it.each<[string, readonly string[], number, string]>([
    [
      "entrypoint-tester",
      ["entrypoint-tester", "override", "arguments"],
      0,
      "[/agnhost entrypoint-tester override arguments]\n",
    ],
    [
      "mounttest on an existing file",
      ["mounttest", "--file_content=/etc/secret/data-1", "--file_mode=/etc/secret/data-1"],
      0,
      'mode of file "/etc/secret/data-1": -r--------\ncontent of file "/etc/secret/data-1": value-1\n',
    ],
    [
      "mounttest on a new file",
      ["mounttest", "--new_file_0666=/tmp/x", "--file_perm=/tmp/x"],
      0,
      'content of file "/tmp/x": mount-tester new file\n\nperms of file "/tmp/x": -rw-rw-rw-\n',
    ],
    [
      "mounttest --fs_type and --file_owner",
      ["mounttest", "--fs_type=/dev", "--file_owner=/uploads"],
      0,
      'mount type of "/dev": tmpfs\nowner UID of "/uploads": 0\nowner GID of "/uploads": 0\n',
    ],
    ["mounttest on a sticky directory", ["mounttest", "--file_mode", "/tmp"], 0, 'mode of file "/tmp": dtrwxrwxrwx\n'],
    [
      "mounttest on a missing file",
      ["mounttest", "--file_content=/nowhere"],
      1,
      'error reading file content for "/nowhere": open /nowhere: no such file or directory\n',
    ],
    ["etc-hosts", ["etc-hosts"], 0, "127.0.0.1 localhost\n\n"],
    ["dns-suffix", ["dns-suffix"], 0, "default.svc.cluster.local,svc.cluster.local\n"],
    ["dns-server-list", ["dns-server-list"], 0, "10.96.0.10\n"],
  ])("prints the expected output for %s", async (_name, args, code, text) => {
    const file = (path: string, content: string) => ({
      path,
      source: { kind: "file", content: () => content } as const,
    });
    const hosts = file("/etc/hosts", "127.0.0.1 localhost\n");
    const resolver = file(
      "/etc/resolv.conf",
      "search default.svc.cluster.local svc.cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n",
    );
    const { container, out } = cluster().start({ image: IMAGE, args, mounts: [secret, hosts, resolver] });
    expect([await container.exited, out.text]).toEqual([code, text]);
  });
  it("mounttest rereads a file until --retry_time expires", async () => {
    const { start, clock } = cluster();
    let value = "one";
    const source = { kind: "file", content: () => value } as const;
    const args = ["mounttest", "--break_on_expected_content=false", "--retry_time=3", "--file_content_in_loop=/x"];
    const { container, out } = start({ image: IMAGE, args, mounts: [{ path: "/x", source }] });
    await container.whenIdle();
    value = "two";
    clock.advance(2000);
    await container.whenIdle();
    clock.advance(2000);
    expect(await container.exited).toBe(0);
    expect(out.text).toMatch(/^content of file "\/x": one\ncontent of file "\/x": (?:one|two)\n$/);
  });
  it("pause writes a termination message on SIGTERM", async () => {
    const { container, out } = cluster().start({ image: IMAGE, terminationMessagePath: "/dev/termination-log" });
    await container.whenIdle();
    expect(out.text).toBe("Paused\nSignals registered\n");
    container.signal("TERM");
    expect(await container.exited).toBe(2);
    expect(container.readTerminationMessage()).toBe('exiting because of signal "terminated"\n');
  });
  it("logs-generator spreads its lines over --run-duration", async () => {
    const { start, clock } = cluster();
    const { container, error } = start({ image: IMAGE, args: ["logs-generator", "-t", "3", "--run-duration=3s"] });
    for (let i = 1; i <= 3; i++) {
      await container.whenIdle();
      expect(error.text.split("\n")).toHaveLength(i + 1);
      clock.advance(1000);
    }
    expect(await container.exited).toBe(0);
    expect(error.text).toMatch(
      /^I0102 03:04:05\.000000 {7}1 logs_generator\.go:76\] 0 (?:GET|POST|PUT) \/api\/v1\/namespaces\/[\w-]+\/pods\/\w+ \d{3}\n/,
    );
  });
});

describe("agnhost: servers", () => {
  it("netexec serves its endpoints and logs requests", async () => {
    const { start, get } = cluster();
    const { container, error } = start({ image: IMAGE, args: ["netexec"] });
    await container.whenIdle();
    expect(await get("/echo?msg=poststart", 8080)).toMatchObject({ status: 200, body: "poststart" });
    expect(await get("/echo?msg=a&code=418", 8080)).toMatchObject({ status: 418, body: "a" });
    expect((await get("/hostname", 8080)).body).toBe("web-0");
    expect((await get("/healthz", 8080)).status).toBe(200);
    expect(
      JSON.parse((await get("/dial?host=10.244.1.2&port=8080&request=echo%3Fmsg%3Dhello&tries=2", 8080)).body),
    ).toEqual({ responses: ["hello", "hello"] });
    expect(JSON.parse((await get("/dial?host=10.244.1.2&port=1&request=x", 8080)).body).errors[0]).toContain(
      "connection refused",
    );
    expect(await get("/redirect?location=/echo", 8080)).toMatchObject({ status: 302, headers: { location: "/echo" } });
    expect((await get("/", 8080)).body).toMatch(/^NOW: 2026-01-02 03:04:05 \+0000 UTC m=\+0\.000000000$/);
    expect(error.text).toContain("log.go:245] GET /echo?msg=poststart&code=\n");
    expect((await get("/exit?code=3", 8080).catch(() => undefined))?.status ?? 200).toBe(200);
    expect(await container.exited).toBe(3);
  });
  it("liveness turns unhealthy after ten seconds", async () => {
    const { start, get, clock } = cluster();
    const { container } = start({ image: IMAGE, args: ["liveness"] });
    await container.whenIdle();
    expect(await get("/healthz", 8080)).toMatchObject({ status: 200, body: "ok" });
    clock.advance(11_000);
    expect(await get("/healthz", 8080)).toMatchObject({ status: 500, body: "error: 11" });
    expect((await get("/started", 8080)).body).toBe("11s");
  });
  it("test-webserver, serve-hostname and porter answer HTTP requests", async () => {
    const { start, get, containers } = cluster();
    await start({ image: IMAGE, args: ["test-webserver"], mounts: [secret] }).container.whenIdle();
    expect((await get("/etc/secret/data-1")).body).toBe("value-1");
    expect((await get("/localhost.crt")).body).toContain("-----BEGIN CERTIFICATE-----");
    expect((await get("/etc/secret/")).body).toContain('<a href="data-1">data-1</a>\n');
    await start({ image: IMAGE, args: ["serve-hostname", "--port=81"] }).container.whenIdle();
    expect((await get("/", 81)).body).toBe("web-0");
    await start({ image: IMAGE, args: ["porter"], env: { SERVE_PORT_82: "eighty" } }).container.whenIdle();
    expect((await get("/any", 82)).body).toBe("eighty");
    await expect(containers.connect("10.244.1.2", 83)).rejects.toThrow("Connection refused");
  });
  it("netexec serves HTTPS with the bundled certificate", async () => {
    const { start, containers } = cluster();
    const { container } = start({
      image: IMAGE,
      args: ["netexec", "--udp-port=-1", "--tls-cert-file=/localhost.crt", "--tls-private-key-file=/localhost.key"],
    });
    await container.whenIdle();
    const socket = secure({ socket: await containers.connect("10.244.1.2", 8080), rejectUnauthorized: false });
    await once(socket, "secureConnect");
    expect(socket.getPeerCertificate().subjectaltname).toContain("DNS:localhost");
    socket.destroy();
  });
  it("guestbook stores and returns messages", async () => {
    const { start, get } = cluster();
    await start({ image: IMAGE, args: ["guestbook", "--backend-port", "6379"] }).container.whenIdle();
    expect((await get("/set?key=messages&value=hi")).body).toBe('{"message":"Updated"}');
    expect((await get("/get?key=messages")).body).toBe('{"data":"hi"}');
  });
  it("answers gRPC's health checks", async () => {
    const { start, get, containers } = cluster();
    await start({ image: IMAGE, args: ["grpc-health-checking"] }).container.whenIdle();
    const connection = await containers.connect("10.244.1.2", 5000);
    const session: ClientHttp2Session = connect("http://web", { createConnection: () => connection });
    const check = async (): Promise<{ status: number | undefined; grpc: unknown }> => {
      const stream = session.request({
        ":method": "POST",
        ":path": "/grpc.health.v1.Health/Check",
        "content-type": "application/grpc",
        te: "trailers",
      });
      let grpc: unknown;
      stream.on("trailers", (headers) => {
        grpc = headers["grpc-status"];
      });
      stream.end(Buffer.alloc(5));
      const chunks: Buffer[] = await stream.toArray();
      return { status: Buffer.concat(chunks)[6], grpc };
    };
    expect(await check()).toEqual({ status: 1, grpc: "0" });
    await get("/make-not-serving", 8080);
    expect(await check()).toEqual({ status: 2, grpc: "0" });
    session.destroy();
  });
  it("refuses unknown commands and flags", async () => {
    const { container } = cluster().start({ image: IMAGE });
    expect(await execute(container, ["/agnhost", "nonsense"])).toMatchObject({
      code: 1,
      error: expect.stringContaining('Error: unknown command "nonsense" for "app"\n'),
    });
    expect(await execute(container, ["/agnhost", "mounttest", "--x"])).toMatchObject({
      code: 1,
      error: "Error: flag --x is not simulated by mockube, or does not exist\n",
    });
  });
});
