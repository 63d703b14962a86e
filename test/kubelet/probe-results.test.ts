import { describe, expect, it } from "vitest";
import { runContainer, sh, simulatedNode } from "./simulated-node.js";

const slowNginx = (seconds: number) => ({
  image: "nginx:1.27",
  command: sh(`sleep ${seconds}; exec nginx -g "daemon off;"`),
});
const EXPORTER = { name: "exporter", image: "example.com/exporter:1" };
const REFUSED = "dial tcp 10.244.0.2:80: connect: connection refused";

describe("a network probe", () => {
  it.each([
    ["HTTP", { httpGet: { port: 80 } }, `Get "http://10.244.0.2:80/": ${REFUSED}`],
    ["TCP", { tcpSocket: { port: 80 } }, REFUSED],
  ])("fails over %s until the server listens", async (_kind, readinessProbe, output) => {
    const node = await runContainer({ ...slowNginx(25), readinessProbe }, {}, { pace: "real" });
    await node.pass(28);
    expect([node.status().ready, ...new Set(node.events("Unhealthy"))]).toEqual([
      false,
      `Unhealthy: Readiness probe failed: ${output}`,
    ]);
    await node.pass(10);
    expect(node.status().ready).toBe(true);
  });

  it.each([
    ["instant", 0],
    ["instant", 20],
    ["brisk", 0],
  ] as const)("passes as soon as a prompt server listens (pace %s, initial delay %i)", async (pace, delay) => {
    const probe = { httpGet: { port: 80 }, initialDelaySeconds: delay, periodSeconds: 60, failureThreshold: 1 };
    const node = await runContainer({ ...slowNginx(1), startupProbe: probe, readinessProbe: probe }, {}, { pace });
    await node.pass(2.5);
    expect([node.status().ready, node.status().restartCount, node.events("Unhealthy")]).toEqual([true, 0, []]);
  });

  it("gives a restarted server as long to listen as it had the first time", async () => {
    const livenessProbe = { tcpSocket: { port: 80 }, failureThreshold: 1 };
    const node = await runContainer({ ...slowNginx(1), livenessProbe });
    await node.pass(5);
    await node.setImage("c", "nginx:1.26");
    await node.pass(30);
    expect([node.status().restartCount, node.events("Unhealthy")]).toEqual([1, []]);
  });

  it("restarts a container whose server never listens", async () => {
    const node = await runContainer({
      ...slowNginx(300),
      livenessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
    });
    await node.pass(7);
    expect(node.status().restartCount).toBe(1);
  });

  it("does not collide with another at a server that takes one connection at a time", async () => {
    const probe = { httpGet: { port: 80 } };
    const command = sh('while true; do printf "HTTP/1.1 200 OK\\n\\nok" | nc -l -p 80; done');
    const node = await runContainer({ command, readinessProbe: probe, livenessProbe: probe });
    await node.pass(60);
    expect([node.status().ready, node.events("Unhealthy")]).toEqual([true, []]);
  });

  const loopbackServer = { command: ["httpd", "-f", "-p", "127.0.0.1:80"] };
  it.each<[string, object, string | undefined, object, string | undefined]>([
    ["the node's loopback", { image: "nginx" }, "127.0.0.1", {}, "dial tcp 127.0.0.1:80: connect: connection refused"],
    ["a server bound to loopback", loopbackServer, undefined, {}, REFUSED],
    ["loopback with hostNetwork", loopbackServer, "localhost", { hostNetwork: true }, undefined],
    ["the pod's own IP as host", { image: "nginx" }, "10.244.0.2", {}, undefined],
    ["an unused IP", { image: "nginx" }, "10.244.9.9", {}, "dial tcp 10.244.9.9:80: connect: no route to host"],
    ["a Service's name", { image: "nginx" }, "web.default.svc", {}, "dial tcp: lookup web.default.svc: no such host"],
  ])("reaches what the node would reach: %s", async (_target, container, host, spec, error) => {
    const node = await runContainer({ ...container, readinessProbe: { tcpSocket: { host, port: 80 } } }, spec);
    await node.pass(4);
    expect([node.status().ready, node.events("Unhealthy")]).toEqual([
      error === undefined,
      error ? [`Unhealthy: Readiness probe failed: ${error}`] : [],
    ]);
  });
});

describe("a probe whose result is unknown", () => {
  const unknown = [{ source: "readinessProbe" }];
  it.each<[string, object, object, boolean, object[]]>([
    [
      "passes for a port that a placeholder may serve",
      { image: "nginx" },
      { tcpSocket: { port: 9113 } },
      true,
      unknown,
    ],
    [
      "passes for a host on the internet",
      { image: "nginx" },
      { httpGet: { host: "kubernetes.io", port: 80 } },
      true,
      unknown,
    ],
    ["does not hide the server's own error", { image: "nginx" }, { httpGet: { port: 80, path: "/none" } }, false, []],
    ["does not hide that the server has not started", slowNginx(300), { httpGet: { port: 80 } }, false, []],
    [
      "does not hide a loopback address",
      { command: ["httpd", "-f", "-p", "127.0.0.1:81"] },
      { tcpSocket: { port: 81 } },
      false,
      [],
    ],
  ])("%s", async (_title, container, readinessProbe, isReady, skipped) => {
    const node = await simulatedNode();
    await node.create({ containers: [{ name: "c", image: "busybox", ...container, readinessProbe }, EXPORTER] });
    await node.pass(30);
    expect([node.status().ready, node.skipped()]).toEqual([isReady, skipped]);
  });

  it.each<[string, string, object, boolean, object[]]>([
    ["stub_status", "location /s { stub_status; }", { httpGet: { port: 80, path: "/s" } }, true, unknown],
    ["rewrite", "rewrite ^/s$ / last;", { httpGet: { port: 80, path: "/s" } }, true, unknown],
    ["grpc_pass", "location / { grpc_pass 127.0.0.1:9000; }", { grpc: { port: 80 } }, true, unknown],
    ["stream", "} } stream { server { listen 81; proxy_pass 127.0.0.1:80;", { tcpSocket: { port: 81 } }, true, unknown],
    ["rewrite and a wrong port", "rewrite ^/s$ / last;", { tcpSocket: { port: 81 } }, false, []],
    ["gzip and a wrong path", "gzip on;", { httpGet: { port: 80, path: "/s" } }, false, []],
    ["error_page =200", "error_page 404 =200 /index.html;", { httpGet: { port: 80, path: "/s" } }, true, []],
  ])("is judged by what nginx ignores: %s", async (_title, directives, readinessProbe, isReady, skipped) => {
    const config = `events {} http { server { root /usr/share/nginx/html; ${directives} } }`;
    const command = sh(`echo '${config}' > /etc/nginx/nginx.conf; exec nginx -g "daemon off;"`);
    const node = await runContainer({ image: "nginx", command, readinessProbe });
    await node.pass(5);
    const skippedProbes = node.skipped().filter(({ source }) => source !== "settings");
    expect([node.status().ready, node.status().restartCount, skippedProbes]).toEqual([isReady, 0, skipped]);
  });

  it.each(["example.com", "203.0.113.7"])("passes for the host %s", async (host) => {
    const node = await runContainer({ image: "nginx", readinessProbe: { tcpSocket: { host, port: 80 } } });
    await node.pass(5);
    expect([node.status().ready, node.skipped()]).toEqual([true, unknown]);
  });

  it("is reported if a placeholder answers the request of a command", async () => {
    const readinessProbe = { exec: { command: ["curl", "-f", "localhost"] } };
    const node = await simulatedNode();
    await node.create({ containers: [{ name: "c", ...slowNginx(300), readinessProbe }, EXPORTER] });
    await node.pass(5);
    expect(node.skipped()).toEqual([{ source: "readinessProbe", missing: "the request to port 80" }]);
  });

  it.each([
    ["/etc/nginx/conf.d", true],
    ["/usr/share/nginx/html", false],
  ])("passes on a closed port only if a skipped program wrote the configuration: %s", async (mountPath, isReady) => {
    const volumeMounts = [{ name: "files", mountPath }];
    const node = await runContainer(
      { image: "nginx", volumeMounts, readinessProbe: { httpGet: { port: 8080 } } },
      { initContainers: [{ ...EXPORTER, volumeMounts }], volumes: [{ name: "files", emptyDir: {} }] },
    );
    await node.pass(10);
    expect(node.status().ready).toBe(isReady);
  });

  it("passes if a skipped init container could have written the page", async () => {
    const volumeMounts = [{ name: "html", mountPath: "/usr/share/nginx/html" }];
    const node = await runContainer(
      { image: "nginx", volumeMounts, readinessProbe: { httpGet: { port: 80 } } },
      { initContainers: [{ ...EXPORTER, volumeMounts }], volumes: [{ name: "html", emptyDir: {} }] },
    );
    expect([node.status().ready, node.skipped()]).toEqual([true, unknown]);
  });

  it("passes as soon as a placeholder takes over the container", async () => {
    const readinessProbe = { exec: { command: ["cat", "/tmp/up"] } };
    const node = await runContainer({
      image: "python:3.13",
      command: sh("sleep 1; exec python app.py"),
      readinessProbe,
    });
    await node.pass(1);
    expect(node.status().ready).toBe(true);
  });

  it("fails in strict mode", async () => {
    const readinessProbe = { httpGet: { host: "kubernetes.io", port: 80 } };
    const node = await runContainer({ image: "nginx", readinessProbe }, {}, { strict: true });
    expect(node.status().ready).toBe(false);
  });
});

describe("an exec probe", () => {
  it("expands only the literal values of the container's variables", async () => {
    const env = [
      { name: "FILE", value: "/etc/passwd" },
      { name: "NESTED", value: "$(FILE)" },
      { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    ];
    const command = ["sh", "-c", 'echo "$@"; exit 1', "-", "$(FILE)", "$(NESTED)", "[$(POD)]", "$(NONE)", "$$(FILE)"];
    const node = await runContainer({ command: ["sleep", "600"], env, readinessProbe: { exec: { command } } });
    expect(node.events("Unhealthy")).toEqual([
      "Unhealthy: Readiness probe failed: /etc/passwd $(FILE) [] $(NONE) $(FILE)\n",
    ]);
  });

  it("is not assumed to pass in an image that lacks its program", async () => {
    const node = await runContainer({
      image: "registry.k8s.io/pause:3.10",
      readinessProbe: { exec: { command: ["true"] } },
    });
    expect([node.status().ready, node.events("Unhealthy")]).toEqual([false, [expect.stringContaining("errored")]]);
  });

  it.each(["brisk", "real"] as const)("does not delay other containers if it runs every second (%s)", async (pace) => {
    const livenessProbe = { periodSeconds: 1, exec: { command: ["cat", "/etc/passwd"] } };
    const sidecar = { name: "s", image: "busybox", command: ["sleep", "999"], restartPolicy: "Always", livenessProbe };
    const spec = { restartPolicy: "Never", terminationGracePeriodSeconds: 1, initContainers: [sidecar] };
    const node = await runContainer({ command: sh("sleep 3") }, spec, { pace });
    await node.pass(12);
    expect(node.pod().status.phase).toBe("Succeeded");
  });

  it("makes a container unready only at its failureThreshold, and writes no status before", async () => {
    const readinessProbe = { exec: { command: ["cat", "/tmp/up"] }, failureThreshold: 2 };
    const node = await runContainer({ command: sh("touch /tmp/up; sleep 5; rm /tmp/up; sleep 999"), readinessProbe });
    const writes = node.statuses().length;
    await node.pass(19);
    expect([node.status().ready, node.statuses().length]).toEqual([true, writes]);
    await node.pass(1);
    expect(node.status().ready).toBe(false);
  });

  it("waits for initialDelaySeconds at the real pace", async () => {
    const readinessProbe = { exec: { command: ["cat", "/etc/passwd"] }, initialDelaySeconds: 30 };
    const node = await runContainer({ command: ["sleep", "999"], readinessProbe }, {}, { pace: "real" });
    await node.pass(33);
    expect(node.status().ready).toBe(false);
    await node.pass(1);
    expect(node.status().ready).toBe(true);
  });
});
