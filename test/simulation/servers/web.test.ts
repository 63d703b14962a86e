import { describe, expect, it } from "vitest";
import { cluster } from "../containers.js";

const page = (text: string) =>
  ({ kind: "files", files: () => [{ path: "index.html", content: text, mode: 0o644 }] }) as const;

describe("nginx", () => {
  it("starts as Docker's image does, and serves its folder", async () => {
    const { start, get } = cluster();
    const { container, out, error } = start({ image: "docker.io/library/nginx:1.27" });
    await container.whenIdle();
    expect(out.text).toMatch(
      /^\/docker-entrypoint.sh: \/docker-entrypoint.d\/ is not empty, will attempt to perform configuration\n/,
    );
    expect(error.text).toContain("[notice] 1#1: nginx/1.27.5\n");
    const { status, headers, body } = await get("/");
    expect([status, headers.server, headers["content-type"], headers["content-length"]]).toEqual([
      200,
      "nginx/1.27.5",
      "text/html",
      "615",
    ]);
    expect(body).toContain("<h1>Welcome to nginx!</h1>");
    expect(out.text).toMatch(
      /\n127\.0\.0\.1 - - \[02\/Jan\/2026:03:04:05 \+0000\] "GET \/ HTTP\/1\.1" 200 615 "-" "-" "-"\n$/,
    );
    expect((await get("/missing")).body).toContain(
      "<center><h1>404 Not Found</h1></center>\r\n<hr><center>nginx/1.27.5</center>",
    );
    expect(error.text).toContain('open() "/usr/share/nginx/html/missing" failed (2: No such file or directory)');
  });
  it.each([
    ["1.29", "built by gcc 14.2.0 (Debian 14.2.0-19) ", true],
    ["1.21-alpine", "built by gcc 10.3.1 20210424 (Alpine 10.3.1_git20210424) ", false],
  ])("logs the build and entrypoint lines of tag %s", async (tag, line, hasResolvers) => {
    const { container, out, error } = cluster().start({ image: `docker.io/library/nginx:${tag}` });
    await container.whenIdle();
    expect(error.text).toContain(`[notice] 1#1: ${line}\n`);
    expect(out.text.includes("/docker-entrypoint.sh: Sourcing /docker-entrypoint.d/15-local-resolvers.envsh\n")).toBe(
      hasResolvers,
    );
  });
  it("serves a mounted document root", async () => {
    const { start, get } = cluster();
    const { container } = start({
      image: "registry.k8s.io/nginx-slim:0.27",
      mounts: [{ path: "/usr/share/nginx/html", source: page("mine") }],
    });
    await container.whenIdle();
    expect((await get("/index.html")).body).toBe("mine");
  });
  it.each([
    ["a non-root user", { uid: 1000 }, 'mkdir() "/var/cache/nginx/client_temp" failed (13: Permission denied)'],
    [
      "a read-only root file system",
      { isRootReadOnly: true },
      'mkdir() "/var/cache/nginx/client_temp" failed (30: Read-only file system)',
    ],
    [
      "an invalid configuration",
      {
        mounts: [
          {
            path: "/etc/nginx/conf.d",
            source: { kind: "files", files: () => [{ path: "a.conf", content: "server {\n", mode: 0o644 }] } as const,
          },
        ],
      },
      'unexpected end of file, expecting "}" in /etc/nginx/conf.d/a.conf:2',
    ],
  ])("exits with %s", async (_name, config, text) => {
    const { container, error } = cluster().start({ image: "docker.io/library/nginx:1.27", ...config });
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(`nginx: [emerg] ${text}\n`);
  });
});

describe("other servers", () => {
  it("httpd serves its folder", async () => {
    const { start, get } = cluster();
    const { container, error } = start({ image: "docker.io/library/httpd:2.4" });
    await container.whenIdle();
    expect(error.text).toContain("AH00094: Command line: 'httpd -D FOREGROUND'\n");
    expect(await get("/")).toMatchObject({ status: 200, body: "<html><body><h1>It works!</h1></body></html>\n" });
    expect((await get("/x")).body).toContain("<p>The requested URL was not found on this server.</p>");
  });
  it.each([
    ["docker.io/hashicorp/http-echo:1.0", ["-text=hello", "-listen=:8080"], 8080, "hello\n"],
    ["registry.k8s.io/serve_hostname:latest", [], 9376, "web-0\n"],
    ["docker.io/traefik/whoami:v1.10", [], 80, "Hostname: web-0\nIP: 127.0.0.1\n"],
    [
      "registry.k8s.io/echoserver:1.10",
      [],
      8080,
      "\n\nHostname: web-0\n\nPod Information:\n\t-no pod information available-\n",
    ],
    [
      "gcr.io/google-samples/kubernetes-bootcamp:v1",
      [],
      8080,
      "Hello Kubernetes bootcamp! | Running on: web-0 | v=1\n",
    ],
    [
      "us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0",
      [],
      8080,
      "Hello, world!\nVersion: 2.0.0\nHostname: web-0\n",
    ],
  ])("%s serves its response until it is stopped", async (image, args, port, text) => {
    const { start, get } = cluster();
    const { container } = start({ image, args });
    await container.whenIdle();
    expect((await get("/", port)).body.slice(0, text.length)).toBe(text);
    container.signal("TERM");
    await container.exited;
    await expect(get("/", port)).rejects.toThrow("Connection refused");
  });
});
