import { createHash } from "node:crypto";
import type { Duplex } from "node:stream";
import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

const SIZE = 6_888_896;
const NGINX = 'exec nginx -g "daemon off;"';
const PROXY = `echo "server { listen 80; location / { proxy_pass http://127.0.0.1:81; } } server { listen 81; root $PWD; }" > /etc/nginx/conf.d/default.conf`;

async function readToClose(connection: Duplex): Promise<Buffer> {
  const chunks: Buffer[] = [];
  await new Promise((resolve) => connection.on("data", (chunk) => chunks.push(chunk)).once("close", resolve));
  return Buffer.concat(chunks);
}

describe.each([
  ["nginx", "docker.io/library/nginx:1.27-alpine", "/usr/share/nginx/html", NGINX],
  ["nginx as a proxy", "docker.io/library/nginx:1.27-alpine", "/usr/share/nginx/html", `${PROXY}; ${NGINX}`],
  ["httpd", "docker.io/library/httpd:2.4-alpine", "/usr/local/apache2/htdocs", "exec httpd-foreground"],
  ["busybox httpd", "docker.io/library/busybox:1.36", "/tmp", "exec httpd -f"],
  ["agnhost", "registry.k8s.io/e2e-test-images/agnhost:2.53", "/tmp", "exec /agnhost test-webserver"],
])("a large file from %s", (name, image, folder, server) => {
  const path = name === "agnhost" ? "/tmp/big" : "/big";

  async function serve() {
    const { start, containers, get } = cluster();
    const script = `cd ${folder}; seq 1000000 > big; ${server}`;
    const { container } = start({ image, command: ["sh", "-c", script] });
    await container.whenIdle();
    const run = async (command: string) => (await execute(container, ["sh", "-c", command])).out;
    const beginDownload = async () => {
      const connection = await containers.connect("10.244.1.2", 80);
      connection.end(`GET ${path} HTTP/1.0\r\n\r\n`);
      await container.whenIdle();
      return connection;
    };
    return { container, run, get, beginDownload };
  }

  it("waits for a slow client, and arrives whole although it is replaced meanwhile", async () => {
    const { container, run, beginDownload } = await serve();
    const sum = await run(`md5sum < ${folder}/big`);
    const connection = await beginDownload();
    expect(connection.readableLength).toBeLessThan(300_000);
    await run(`cd ${folder}; echo new > new; mv new big`);
    const response = await readToClose(connection);
    expect(response.toString("latin1", 0, 500)).toContain(`Content-Length: ${SIZE}\r\n`);
    expect(sum).toContain(createHash("md5").update(response.subarray(-SIZE)).digest("hex"));
    container.kill();
  });

  it("reaches simulated clients whole", async () => {
    const { container, run } = await serve();
    const raw = `printf 'GET ${path} HTTP/1.0\\r\\n\\r\\n' | nc localhost 80 | tail -n 1`;
    expect(await run(`wget -qO- localhost${path} | wc -c; ${raw}`)).toBe(`${SIZE}\n1000000\n`);
    container.kill();
  });

  it("is cut off if it shrinks", async () => {
    const { container, run, beginDownload } = await serve();
    const connection = await beginDownload();
    await run(`: > ${folder}/big`);
    expect((await readToClose(connection)).length).toBeLessThan(SIZE);
    container.kill();
  });

  it("leaves no process behind when clients stop reading", async () => {
    const { container, run, get } = await serve();
    const before = await run("ps | wc -l");
    await run(`wget -qO- localhost${path} | head -c 1; wget -q --spider localhost${path}`);
    expect((await get(path, 80, { method: "HEAD" })).headers["content-length"]).toBe(String(SIZE));
    await container.whenIdle();
    expect(await run("ps | wc -l")).toBe(before);
    container.kill();
  });
});
