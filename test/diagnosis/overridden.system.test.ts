import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createSkippedCommands } from "../../kubelet/logs/skipped.js";
import { deployment, job, type Manifest, manifest, problems, start } from "./support.js";

const sh = (script: string): string[] => ["sh", "-c", script];
const exec = (command: string[]) => ({ exec: { command } });
const SCRIPTS = manifest("v1", "ConfigMap", "scripts", {
  data: { "start.sh": "exec /opt/shop/start.sh", "ready.sh": "true" },
});
const VOLUMES = { volumes: [{ name: "scripts", configMap: { name: "scripts" } }] };
const volumeMounts = [{ name: "scripts", mountPath: "/scripts" }];
const UNBOUND = { command: sh("set -u; shop init; shop migrate $DB_URL") };

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "overridden-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe("failures that a skip has hidden", () => {
  const [OVERRIDDEN, MISSING] = ["warning OverriddenFailure", "error MissingScript"];

  it.each<[string, string[], object]>([
    ["an unbound variable", [OVERRIDDEN], UNBOUND],
    ["a variable that is set", [], { ...UNBOUND, env: [{ name: "DB_URL", value: "db" }] }],
    [
      "a probe's unbound variable",
      [OVERRIDDEN],
      { command: sh("tool; sleep 999"), readinessProbe: exec(UNBOUND.command) },
    ],
    ["a command that is mounted elsewhere", [OVERRIDDEN], { command: ["/app/start.sh"] }],
    ["a script that is mounted elsewhere", [OVERRIDDEN], { command: ["sh", "/app/start.sh"] }],
    ["a probe that is mounted elsewhere", [OVERRIDDEN], { readinessProbe: exec(["/app/ready.sh"]) }],
    ["a wrapper with the name of the image's script", [], { command: ["sh", "/scripts/start.sh"] }],
    ["a probe that the ConfigMap lacks", [MISSING], { readinessProbe: exec(sh("/scripts/ping.sh 5")) }],
    [
      "a Python script that the ConfigMap lacks",
      ["warning MissingScript"],
      { command: ["python3", "/scripts/app.py"] },
    ],
    ["a missing preStop script", ["warning MissingScript"], { lifecycle: { preStop: exec(["/scripts/stop.sh"]) } }],
    ["a probe that tolerates a missing script", [], { readinessProbe: exec(sh("/scripts/ping.sh || true")) }],
    [
      "a probe in a subPath mount",
      [],
      {
        readinessProbe: exec(["sh", "/ping.sh"]),
        volumeMounts: [{ name: "scripts", mountPath: "/ping.sh", subPath: "ready.sh" }],
      },
    ],
  ])("reports %s as %j", async (_, expected, container) => {
    const cluster = await start();
    await cluster.apply([SCRIPTS, deployment({ volumeMounts, ...container }, VOLUMES, 2)]);
    expect((await problems(cluster)).map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
  });

  it("describes a missing variable as unset", async () => {
    const cluster = await start();
    await cluster.apply(job("migrate", UNBOUND));
    await problems(cluster);
    expect((await cluster.why("job/migrate")).text).toContain("uses $DB_URL, which is unset unless");
  });

  it("stops reporting a script once the ConfigMap has it", async () => {
    const cluster = await start();
    const readinessProbe = exec(["sh", "/scripts/ping.sh"]);
    await cluster.apply([SCRIPTS, deployment({ volumeMounts, readinessProbe }, VOLUMES)]);
    expect(await problems(cluster)).toMatchObject([{ field: "spec.template.spec.containers[main].readinessProbe" }]);
    await cluster.patch("configmap/scripts", { data: { "ping.sh": "true" } });
    expect(await problems(cluster)).toEqual([]);
  });

  it("quotes the message, also for deleted Helm hooks, in a fork and after a restart", async () => {
    const asHook = (object: Manifest) => ({
      ...object,
      metadata: { ...object.metadata, annotations: { "helm.sh/hook": "pre-install" } },
    });
    const state = temporaryFolder();
    const cluster = await start({ state });
    const misplaced = job("misplaced", { volumeMounts, command: sh("shop init; /app/start.sh") }, VOLUMES);
    await cluster.apply([SCRIPTS, job("kept", UNBOUND), asHook(job("unbound", UNBOUND)), asHook(misplaced)]);
    const expected = await problems(cluster);
    expect(Object.fromEntries(expected.map(({ object, message }) => [object.name, message]))).toEqual({
      kept: expect.stringContaining("DB_URL: parameter not set"),
      misplaced: expect.stringContaining("/app/start.sh: No such file"),
      unbound: expect.stringContaining("DB_URL: parameter not set"),
    });

    for (const object of ["job/unbound", "job/misplaced", "configmap/scripts"]) await cluster.delete(object);
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    for (const copy of [cluster, fork]) expect(new Set(await problems(copy))).toEqual(new Set(expected));
    await cluster.stop();
    expect(new Set(await problems(await start({ state })))).toEqual(new Set(expected));
  });

  it("appends one shortened message to the record of an earlier release", () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, "uid"));
    writeFileSync(join(folder, "uid", "main.skipped"), "tool\npreStop\tdrain\ncommand\t\n");
    const record = createSkippedCommands(folder);
    for (const failure of [`a\tb\n${"c".repeat(999)}`, "again"])
      record.add("uid", "main", { source: "command", failure });
    expect(record.list("uid", "main")).toEqual([
      { source: "command", missing: "tool" },
      { source: "preStop", missing: "drain" },
      { source: "command" },
      { source: "command", failure: `a b ${"c".repeat(296)}` },
    ]);
  });
});
