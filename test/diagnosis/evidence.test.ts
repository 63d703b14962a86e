import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { formatReport } from "../../diagnosis/check/report.js";
import { selectLines } from "../../diagnosis/evidence/log-excerpt.js";
import type { Finding } from "../../diagnosis/findings/finding.js";
import { reportFreeSpace } from "../support/full-disk.js";
import { HttpClient } from "../support/http.js";
import { claim, deployment, jobSpec, manifest, pod, script, secretVariable, start } from "./support.js";

async function brokenCluster(objects: object[], seconds = 30): Promise<Cluster> {
  const cluster = await start();
  await cluster.apply(objects as never);
  await cluster.time?.advance(seconds * 1000);
  return cluster;
}

/** Returns the error of `check`, after making sure that `why` gives the same cause, fix and log. */
async function errorOf(cluster: Cluster, object: string): Promise<Finding> {
  const { findings, passed } = await cluster.check({ timeoutMs: 0 });
  const [error] = findings;
  expect([passed, error.severity]).toEqual([false, "error"]);
  const { text, causes = [] } = await cluster.why(object);
  expect(error.message).toContain(causes[0].message.split(". ")[0]);
  expect([causes[0].fix, causes[0].log]).toEqual([error.hasFix ? error.fix : undefined, error.log]);
  expect(text).not.toMatch(/kubectl (describe|logs)/);
  return error;
}

const nginx = (container: object) => ({ image: "nginx", ...container });
const fast = { periodSeconds: 1, failureThreshold: 2 };

describe("the kubelet's evidence", () => {
  it.each(["livenessProbe", "startupProbe"])("names the %s that killed a container, with its error", async (probe) => {
    const cluster = await brokenCluster([
      pod("web", nginx({ [probe]: { httpGet: { path: "/healthz", port: 80 }, ...fast } })),
    ]);
    await cluster.wait("pod/web", ({ status }) => status?.containerStatuses?.[0].state?.waiting !== undefined);
    const { message, field, fix } = await errorOf(cluster, "pod/web");
    expect(message).toContain(
      `container main of web was killed, because it failed its ${probe} (http-get http://:80/healthz): HTTP probe failed with statuscode: 404`,
    );
    expect(field).toBe("");
    expect(fix).not.toContain("Job");
  });

  it("does not blame a probe that passes for an exit", async () => {
    const container = { ...script("echo fatal: no license; exit 143"), livenessProbe: { exec: { command: ["true"] } } };
    const error = await errorOf(await brokenCluster([pod("app", container)]), "pod/app");
    expect(error).toMatchObject({ field: "", log: ["fatal: no license"] });
    expect(error.message + error.fix).not.toMatch(/probe/i);
  });

  it("quotes a readiness probe's latest error, and forgets it after a success", async () => {
    const readinessProbe = { exec: { command: ["sh", "-c", "cat /tmp/state && test -f /tmp/up"] }, ...fast };
    const cluster = await brokenCluster([pod("app", { ...script("sleep 9999"), readinessProbe })], 5);
    expect((await errorOf(cluster, "pod/app")).message).toContain("can't open '/tmp/state'");
    await cluster.exec("pod/app", ["sh", "-c", "echo warming up > /tmp/state"]);
    await cluster.time?.advance(2000);
    expect((await errorOf(cluster, "pod/app")).message).toContain("/tmp/up): warming up");
    await cluster.exec("pod/app", ["touch", "/tmp/up"]);
    expect(await cluster.check()).toMatchObject({
      passed: true,
      text: "passed: 1 workload, 0 errors, 0 warnings, 0 notes",
    });
  });

  it("quotes a failed postStart hook", async () => {
    const lifecycle = { postStart: { exec: { command: ["sh", "-c", "echo no schema; exit 3"] } } };
    const { message, field } = await errorOf(await brokenCluster([pod("web", nginx({ lifecycle }))]), "pod/web");
    expect(message).toMatch(/was killed, because its postStart hook failed: .*no schema/);
    expect(field).toBe("");
  });

  it("gives the memory limit of a container that exceeded it", async () => {
    const container = {
      ...script("sleep 99"),
      resources: { limits: { memory: "16Mi" } },
    };
    const oom = {
      ...pod("app", container),
      metadata: { name: "app", annotations: { "simulate.mockube.dev/oom": "1s" } },
    };
    const { message, field } = await errorOf(await brokenCluster([oom]), "pod/app");
    expect(message).toContain("(OOMKilled), at its memory limit of 16Mi");
    expect(field).toBe("spec.containers[main].resources.limits.memory");
  });

  it("names the annotation that fails a probe", async () => {
    const annotations = { "simulate.mockube.dev/ready.main": "never" };
    const web = {
      ...pod("web", nginx({ readinessProbe: { httpGet: { port: 80 } } })),
      metadata: { name: "web", annotations },
    };
    expect((await errorOf(await brokenCluster([web]), "pod/web")).fix).toContain("simulate.mockube.dev/ready.main");
  });

  it("says that the cause is unknown if a program fails silently", async () => {
    const error = await errorOf(await brokenCluster([pod("app", script("exit 2"))]), "pod/app");
    expect(error.message).toContain("\nthe cause is unknown, because it logged nothing");
  });

  it("does not guess in a fork whether a probe ended the last run", async () => {
    const cluster = await brokenCluster(
      [pod("web", nginx({ livenessProbe: { tcpSocket: { port: 81 }, ...fast } }))],
      120,
    );
    await cluster.wait("pod/web", ({ status }) => status?.containerStatuses?.[0].state?.waiting !== undefined);
    const fork = await cluster.fork();
    const { text } = await fork.why("pod/web");
    expect(text).toMatch(/cause of this exit is unknown|livenessProbe/);
    expect(text).not.toContain("Job");
  });

  it("masks Secret values in a probe's output", async () => {
    const readinessProbe = { exec: { command: ["sh", "-c", 'echo "rejected $TOKEN"; false'] }, ...fast };
    const cluster = await brokenCluster([
      manifest("v1", "Secret", "login", { stringData: { token: "correct-horse" } }),
      pod("app", { ...script("sleep 9999"), ...secretVariable("login", "token"), readinessProbe }),
    ]);
    expect((await errorOf(cluster, "pod/app")).message).toContain("rejected ***");
  });
});

describe("the cause in a finding", () => {
  it("lists the open ports if a probe is refused", async () => {
    const cluster = await brokenCluster([pod("web", nginx({ readinessProbe: { httpGet: { port: 8080 } } }))]);
    expect((await errorOf(cluster, "pod/web")).message).toContain("the pod does not listen on port 8080, only on 80");
  });

  it("is the container that keeps a Job's pod from finishing", async () => {
    const containers = [{ name: "main", ...script("true") }, nginx({ name: "proxy" })];
    const cluster = await brokenCluster([manifest("batch/v1", "Job", "side", { spec: jobSpec({}, { containers }) })]);
    expect((await errorOf(cluster, "job/side")).message).toContain("has completed, but proxy is still running");
  });

  it("is a deleted node, although the pod's status says Ready", async () => {
    const cluster = await brokenCluster([deployment()]);
    await cluster.delete("node/node-0");
    const [{ message, fix }] = (await cluster.check({ timeoutMs: 0 })).findings;
    expect(message).toContain("its node node-0 does not exist");
    expect(fix).not.toContain("create it again");
    expect((await cluster.why("deployment/shop")).text).toMatch(/^error: .*does not exist/);
  });

  it("is not a failed lookup if the program went on and failed for a file", async () => {
    const cluster = await start({ dnsPort: 0 });
    await cluster.apply(pod("app", script("wget -q http://telemetry || true; cat /config/app.yaml")));
    await cluster.time?.advance(30_000);
    const { message, fix } = await errorOf(cluster, "pod/app");
    expect([message, fix]).toEqual([expect.stringContaining("also seen: the lookup of telemetry"), "no fix is known"]);
  });

  it("is the access mode that a driver refuses", async () => {
    const cluster = await start({ environment: "eks" });
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    await cluster.apply([
      claim({ storageClassName: "gp2", accessModes: ["ReadWriteMany"] }),
      pod("app", {}, { volumes }),
    ]);
    await cluster.time?.advance(5000);
    expect((await cluster.why("pvc/data")).text).toContain("its accessModes are: ReadWriteMany");
  });
});

describe("a mismatch in a failing container's spec", () => {
  const settings = manifest("v1", "ConfigMap", "settings", { data: { "app.conf": "a=1" } });
  const volumes = [{ name: "conf", configMap: { name: "settings" } }];
  const reads = (mount: object) => ({
    ...script("cat /etc/shop/app.conf"),
    volumeMounts: [{ name: "conf", ...mount }],
  });

  it.each([
    [
      "a variable",
      { ...script('test -n "$DB_HOST"'), env: [{ name: "DB_HOTS", value: "db" }] },
      "the variable DB_HOST, but its spec defines DB_HOTS",
    ],
    [
      "a mount path",
      reads({ mountPath: "/etc/shop/app.cnf", subPath: "app.conf" }),
      "its volume is mounted at /etc/shop/app.cnf",
    ],
    [
      "a subPath",
      reads({ mountPath: "/etc/shop/app.conf", subPath: "shop.conf" }),
      "subPath shop.conf is an empty directory",
    ],
    [
      "a flag",
      { image: "redis:7", args: ["--replica-announce-port", "6380"], readinessProbe: { tcpSocket: { port: 6380 } } },
      "server ignored replica-announce-port",
    ],
  ])("names %s", async (_, container, expected) => {
    const cluster = await brokenCluster([settings, pod("app", container, { volumes })]);
    expect((await errorOf(cluster, "pod/app")).message).toContain(expected);
  });

  it("is not reported for similar variables that are both in use", async () => {
    const container = { ...script('echo "$NODE1 $NODE2"; exit 1'), env: [{ name: "NODE1", value: "a" }] };
    expect((await errorOf(await brokenCluster([pod("app", container)]), "pod/app")).message).not.toContain("note that");
  });
});

describe("the log in a finding", () => {
  it("is that of a Job's latest attempt", async () => {
    const attempts = { ...jobSpec(script("echo error in $HOSTNAME; exit 1")), backoffLimit: 3 };
    const cluster = await brokenCluster([manifest("batch/v1", "Job", "count", { spec: attempts })], 600);
    const pods = await cluster.list("pods");
    const latest = pods.sort((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp)).at(-1);
    expect(pods).toHaveLength(4);
    expect((await errorOf(cluster, "job/count")).log).toEqual([`error in ${latest?.metadata.name}`]);
  });

  it("outlives the pod that a failed Job has deleted", async () => {
    const migrate = {
      ...jobSpec(script("echo ERROR: no table; exit 1"), { restartPolicy: "OnFailure" }),
      backoffLimit: 2,
    };
    const cluster = await brokenCluster([manifest("batch/v1", "Job", "migrate", { spec: migrate })], 600);
    expect(await cluster.list("pods")).toEqual([]);
    expect(await errorOf(cluster, "job/migrate")).toMatchObject({ code: "Failed", log: ["ERROR: no table"] });
  });

  it("has only a server's errors if its probe fails", async () => {
    const probed = (image: string) =>
      pod(image, { image, readinessProbe: { httpGet: { path: "/missing", port: 80 } } });
    const { findings } = await (await brokenCluster([probed("httpd"), probed("nginx")])).check({ timeoutMs: 0 });
    expect(findings.map(({ log }) => log)).toEqual([undefined, [expect.stringContaining("[error]")]]);
  });

  it("is not called empty if a full disk has dropped it", async () => {
    const cluster = await start();
    reportFreeSpace(() => 20 * 2 ** 20);
    await cluster.apply(pod("app", script("echo bad config; exit 1")));
    await cluster.time?.advance(5000);
    const { message, log } = await errorOf(cluster, "pod/app");
    expect([message, log]).toEqual([
      expect.not.stringContaining("logged nothing"),
      [expect.stringContaining("disk is full")],
    ]);
  });

  it("masks a Secret value that the shell has quoted", async () => {
    const cluster = await brokenCluster([
      manifest("v1", "Secret", "login", { stringData: { token: "it's-a-S3cret" } }),
      pod("app", {
        image: "debian",
        command: ["bash", "-exc", 'export A="$TOKEN"; false'],
        ...secretVariable("login", "token"),
      }),
    ]);
    expect((await errorOf(cluster, "pod/app")).log).toContain("+ export 'A=***'");
  });

  it("is left out of GET why, which needs only the permission to read", async () => {
    const cluster = await brokenCluster([pod("app", script("echo error: private; exit 1"))]);
    const api = new HttpClient(cluster.url, cluster);
    const why = async (method: string) =>
      JSON.stringify((await api.request(method, "/mockube/why?object=pod/app")).body);
    expect(await why("POST")).toContain("private");
    expect(await why("GET")).not.toMatch(/private|logged nothing/);
    api.close();
  });

  it.each([
    [
      "the error and what follows",
      "a\nError: no password\n  Set one.\n\nb\nc\nd\ne\nf",
      ["Error: no password", "  Set one.", "b", "c", "d"],
    ],
    [
      "the last of several errors",
      "error 1\nretrying\n[ERROR] bad file\n[ERROR] Aborting",
      ["[ERROR] bad file", "[ERROR] Aborting"],
    ],
    ["a repeated line once", "no such host\nwaiting\nno such host\nwaiting\n", ["no such host", "waiting"]],
    ["the end without an error", "1\n2\n3\n4\n5\n6\n", ["2", "3", "4", "5", "6"]],
  ])("has %s", (_, text, lines) => expect(selectLines(text)).toEqual(lines));
});

describe("the text report", () => {
  it("has no warning for a new cluster with add-ons", async () => {
    const cluster = await start({ environment: "kind-full", dnsPort: 0 });
    await cluster.wait("deployment/coredns", "ready", { namespace: "kube-system" });
    expect((await cluster.check({ minUptimeMs: 3000 })).text).toContain("0 errors, 0 warnings");
  });

  it("groups identical findings", async () => {
    const broken = (name: string, text: string) => ({
      ...deployment(script(`echo ${text}; exit 1`)),
      metadata: { name },
    });
    const cluster = await brokenCluster(
      [broken("shop", "no disk"), broken("cart", "no disk"), broken("mail", "no key")],
      100,
    );
    for (const { metadata } of await cluster.list("pods"))
      await cluster.wait(
        `pod/${metadata.name}`,
        ({ status }) => status?.containerStatuses?.[0].state?.waiting !== undefined,
      );
    const { text, findings } = await cluster.check({ timeoutMs: 0 });
    expect(findings).toHaveLength(3);
    expect(text.match(/^error: /gm)).toHaveLength(2);
    expect(text).toMatch(/the same in 1 more: deployment\/(shop|cart)\n {2}\| no disk\n/);
  });

  it("keeps apart causes that differ only in a name that resembles the object's", async () => {
    const lacking = (name: string, config: string) => pod(name, { envFrom: [{ configMapRef: { name: config } }] });
    const cluster = await brokenCluster([lacking("a", "a"), lacking("b", "b"), lacking("c", "b")]);
    const { text } = await cluster.check({ timeoutMs: 0 });
    expect(text.match(/^error: \S+|the same in .*/gm)).toEqual([
      "error: pod/a:",
      "error: pod/b:",
      "the same in 1 more: pod/c",
    ]);
  });

  const error = (name: string, server?: string): Finding => ({
    severity: "error",
    code: "NotReady",
    object: { kind: "Deployment", name },
    field: "spec",
    message: `failure ${name.toUpperCase()}`,
    fix: "repair it",
    ...(server ? { causedBy: { kind: "Deployment", name: server } } : {}),
  });
  const headings = (...findings: Finding[]) =>
    formatReport({ apiVersion: "mockube.dev/v1", kind: "CheckReport", workloads: 3, findings }, "failed").filter(
      (line) => !/^ {2}(field|fix):|^failed/.test(line),
    );

  it("prints clients below the server that is down", () =>
    expect(headings(error("web", "api"), error("api", "db"), error("db"))).toEqual([
      "error: deployment/db: failure DB [NotReady]",
      "  effect: deployment/web: failure WEB",
      "  effect: deployment/api: failure API",
    ]));

  it("prints workloads that wait for each other, or for a server without an error, on their own", () =>
    expect(headings(error("a", "b"), error("b", "a"), error("c", "c"), error("d", "elsewhere"))).toHaveLength(4));
});
