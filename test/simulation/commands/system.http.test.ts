import { createServer } from "node:http";
import { describe, expect, it } from "vitest";
import { file, folder } from "../../../simulation/files/layer.js";
import { DEV_NULL } from "../../../simulation/kernel/streams/descriptor.js";
import { boot } from "../boot.js";
import { RESOLV, server } from "./names.js";
import { type Step, steps } from "./steps.js";

const layer = folder({ etc: folder({ "resolv.conf": file(RESOLV) }) });

/** A pod with a web server at 10.244.1.3. */
function web() {
  const container = boot({ layer, queryDns: server() });
  const http = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk) => chunks.push(chunk as Buffer));
    request.on("end", () => {
      const { method, url, headers } = request;
      response.sendDate = false;
      if (url === "/old") response.writeHead(302, { Location: "/new" }).end();
      else if (url === "/missing") response.writeHead(404).end("no such page\n");
      else response.writeHead(200, { "X-Own": "1" }).end(`${method} ${url} ${headers.host} ${Buffer.concat(chunks)}\n`);
    });
  });
  container.wires.createStack("10.244.1.3", server()).listen(80, (connection) => http.emit("connection", connection));
  return container;
}

const BAR = "*".repeat(32);
const CASES: readonly Step[] = [
  ["wget -qO- http://web-0.nginx/x", "GET /x web-0.nginx \n"],
  ["wget -q -O - nginx", "GET / nginx \n"],
  [
    "wget -O /tmp/page http://web-0.nginx/",
    `Connecting to web-0.nginx (10.244.1.3:80)\nsaving to '/tmp/page'\n/tmp/page            100% |${BAR}|    19  0:00:00 ETA\n'/tmp/page' saved\n`,
  ],
  ["wget -q --spider http://web-0.nginx/missing", "wget: server returned error: HTTP/1.1 404 Not Found\n", 1],
  ["wget -qO /absent/page nginx", "wget: can't open '/absent/page': No such file or directory\n", 1],
  ["wget -q http://other/", "wget: bad address 'other'\n", 1],
  ["wget -q -O- 10.244.1.3:81", "wget: can't connect to remote host (10.244.1.3): Connection refused\n", 1],
  ["curl -s http://web-0.nginx/x?a=1", "GET /x?a=1 web-0.nginx \n"],
  ["curl -sd a=1 -d b=2 http://web-0.nginx/x", "POST /x web-0.nginx a=1&b=2\n"],
  ["curl -sL -w %{http_code},%{num_redirects} http://nginx/old", "GET /new nginx \n200,1"],
  ["curl -s -o /dev/null -w %{http_code}\\n nginx/old", "302\n"],
  ["curl -sf nginx/missing", "", 22],
  ["curl -sSf nginx/missing", "curl: (22) The requested URL returned error: 404\n", 22],
  ["curl -sS other", "curl: (6) Could not resolve host: other\n", 6],
  [
    "curl -sS 10.244.1.3:81",
    "curl: (7) Failed to connect to 10.244.1.3 port 81 after 0 ms: Couldn't connect to server\n",
    7,
  ],
  ["curl -sS -o /absent/page nginx", "curl: (23) Failure writing output to destination\n", 23],
  [
    "curl -o /tmp nginx",
    "Warning: Failed to open the file /tmp: Is a directory\ncurl: (23) Failure writing output to destination\n",
    23,
  ],
  ["curl -s -o /absent/page nginx/old", "", 23],
  ["curl -sf -o /absent/page nginx/missing", "", 22],
  ["curl -s -o /absent/page 10.244.1.3:81", "", 7],
  ["curl -sS -T /absent nginx", "curl: (26) Failed to open/read local data from file/application\n", 26],
  ["curl -sS nginx/a\n", "curl: (3) URL rejected: Malformed input to a URL function\n", 3],
  ["curl -sf --interface 127.0.0.1 nginx/missing", "", 22],
  ["curl -sS --interface 10.244.1.9 nginx", "curl: (45) bind failed with errno 99: Address not available\n", 45],
  ["curl -sI nginx", "HTTP/1.1 200 OK\r\nX-Own: 1\r\nConnection: keep-alive\r\nKeep-Alive: timeout=5\r\n\r\n"],
  ["nc -zv 10.244.1.3 80", "10.244.1.3 (10.244.1.3:80) open\n"],
  ["nc -zv 10.244.1.3 81", "nc: 10.244.1.3 (10.244.1.3:81): Connection refused\n", 1],
];

describe("network tools", () => {
  it.each(CASES.map(([command, output, code = 0]) => ({ command, output, code })))(
    "prints the expected output for $command",
    async ({ command, output, code }) => {
      const { run } = web();
      const result = await run(command.replace("\\n", "\n").split(" "));
      expect({ output: result.out + result.error, code: result.code }).toEqual({ output, code });
    },
  );
  it.each([
    ["does not limit the wait for a response", "http://nginx/", 80, 0],
    ["limits the TLS handshake", "https://nginx/", 443, 28],
  ])("curl --connect-timeout %s", async (_name, url, port, code) => {
    const { run, clock, wires } = boot({ layer, queryDns: server() });
    wires.createStack("10.244.1.3", server()).listen(port, (connection) => {
      connection.once("data", () =>
        setImmediate(() => {
          clock.advance(5000);
          setImmediate(() => connection.end("HTTP/1.1 204 No Content\r\n\r\n"));
        }),
      );
    });
    expect(await run(["curl", "-s", "--connect-timeout", "2", url])).toMatchObject({ code });
  });
  it("curl reports 443 as the default remote port of HTTPS", async () => {
    const { run, wires } = boot({ layer, queryDns: server() });
    wires.createStack("10.244.1.3", server()).listen(443, (connection) => connection.end("not a TLS record"));
    expect(await run(["curl", "-s", "-w", "%{remote_port}", "https://nginx/"])).toMatchObject({ out: "443" });
  });
  it("ping counts lost packets in its sequence numbers", async () => {
    let isLost = true;
    const { run, kernel, clock } = boot({ route: () => (isLost ? "lost" : undefined) });
    const result = run(["ping", "-c", "2", "-W", "1", "10.244.1.3"]);
    await kernel.whenIdle();
    isLost = false;
    while (kernel.processes().length > 0) {
      clock.advance(1000);
      await kernel.whenIdle();
    }
    expect((await result).out.match(/seq=\d+/g)).toEqual(["seq=1"]);
  });
  it("curl -m times out by the cluster clock", async () => {
    const { start, kernel, clock, wires } = boot({ layer, queryDns: server() });
    wires.createStack("10.244.1.3", server()).listen(80, () => {});
    const child = start(["curl", "-s", "-m", "5", "http://nginx/"], DEV_NULL, DEV_NULL, DEV_NULL);
    await kernel.whenIdle();
    clock.advance(5000);
    expect(await child.exited).toBe(28);
  });
  it.each([
    ["wget -q 10.96.0.9:81", "wget: can't connect to remote host (10.96.0.9): Connection timed out\n", 131_000, 1],
    ["wget -q -T 5 10.96.0.9:81", "wget: download timed out\n", 5000, 1],
    ["nc -w 2 10.96.0.9 81", "nc: timed out\n", 2000, 1],
    [
      "curl -sS -m 9 --connect-timeout 2 10.96.0.9:81",
      "curl: (28) Connection timed out after 2000 milliseconds\n",
      2000,
      28,
    ],
    ["curl -sS -m 2 10.96.0.9:81", "curl: (28) Connection timed out after 2000 milliseconds\n", 2000, 28],
    [
      "curl -sS 10.96.0.9:81",
      "curl: (28) Failed to connect to 10.96.0.9 port 81 after 131000 ms: Couldn't connect to server\n",
      131_000,
      28,
    ],
  ])("%s times out on a port that the Service does not expose", async (command, output, ms, code) => {
    const { run, kernel, clock } = boot({ layer, route: () => "lost" });
    const result = run(command.split(" "));
    await kernel.whenIdle();
    clock.advance(ms - 1);
    await kernel.whenIdle();
    expect(kernel.processes()).toHaveLength(1);
    clock.advance(1);
    expect(await result).toEqual({ code, out: "", error: output });
  });
  it("routes a Service to its first listening endpoint", async () => {
    const places = [1, 2, 3].map((last) => ({ address: `10.244.1.${last}`, port: 8080 }));
    const { run, wires } = boot({
      route: ({ address }) => (address === "10.96.0.9" ? { endpoints: places } : undefined),
    });
    wires.createStack("10.244.1.2", server()).listen(8080, (connection) => connection.end("two"));
    expect(await run(["nc", "10.96.0.9", "80"])).toEqual({ code: 0, out: "two", error: "" });
    expect(await run(["nc", "10.244.1.2", "80"])).toMatchObject({
      code: 1,
      error: "nc: 10.244.1.2 (10.244.1.2:80): Connection refused\n",
    });
  });
  it("nc listens and transfers data both ways", async () => {
    const { start, run, kernel } = boot();
    start(["sleep", "100"], DEV_NULL, DEV_NULL, DEV_NULL);
    const listener = run(["nc", "-l", "-p", "8080"], "from the server");
    await kernel.whenIdle();
    expect((await run(["nc", "localhost", "8080"], "from the client")).out).toBe("from the server");
    expect((await listener).out).toBe("from the client");
    kernel.kill();
  });
  it("ping reaches localhost and rejects an unknown host", async () => {
    await steps([
      [
        "ping -c 1 localhost",
        "PING localhost (127.0.0.1): 56 data bytes\n64 bytes from 127.0.0.1: seq=0 ttl=64 time=0.050 ms\n\n--- localhost ping statistics ---\n1 packets transmitted, 1 packets received, 0% packet loss\nround-trip min/avg/max = 0.050/0.050/0.050 ms\n",
      ],
      ["ping -c 1 other", "ping: bad address 'other'\n", 1],
    ]);
  });
});
