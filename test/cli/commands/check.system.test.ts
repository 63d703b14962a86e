import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { watchForMissingDefaultClass } from "../../../cli/commands/up/default-class-notice.js";
import { claim, job, pod, script, secretVariable, start, statefulSet } from "../../diagnosis/support.js";
import { toManifest } from "../../support/manifests.js";
import { buildOnce, mockube, run } from "../mockube.js";

let folder: string;
beforeAll(() => {
  buildOnce();
  folder = mkdtempSync(join(tmpdir(), "mockube-check-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function from(...objects: object[]): string[] {
  const file = join(folder, "manifests.yaml");
  writeFileSync(file, toManifest(...objects));
  return ["--from", file];
}
const checkCommand = (...flags: string[]): string[] => ["--", join(buildOnce(), "mockube"), "check", ...flags];

describe("mockube check", () => {
  it("fails for warnings only with --fail-on-warnings, or --fail-on and their code", async () => {
    const kubeconfig = join(folder, "kubeconfig");
    await (await start({ kubeconfig })).apply(statefulSet({ volumeMounts: [] }));
    expect(await run(["check", "--kubeconfig", kubeconfig])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/\npassed: 1 workload, 0 errors, 1 warning, 2 notes\n$/),
    });
    const { code, stdout } = await run(["check", "--kubeconfig", kubeconfig, "--fail-on-warnings", "--json"]);
    expect([code, JSON.parse(stdout)]).toMatchObject([
      1,
      { passed: false, findings: [{ code: "UnmountedClaim" }, { code: "NoPodDNSNames" }, {}] },
    ]);
    const failOn = async (...codes: string[]) =>
      (await run(["check", "--kubeconfig", kubeconfig, ...codes.flatMap((list) => ["--fail-on", list])])).code;
    expect(await failOn("StaleSecret,UnmountedClaim", "WriteLoop")).toBe(1);
    expect(await failOn("NoPodDNSNames,NotRun")).toBe(0);
  });

  it("says on standard error what a long wait is for, if that is not a terminal", async () => {
    const kubeconfig = join(folder, "waiting");
    const cluster = await start({ kubeconfig, clock: undefined });
    await cluster.apply(pod("shop", secretVariable("db", "password")));
    const { stderr } = await run(["check", "--kubeconfig", kubeconfig, "--timeout", "9s"]);
    expect(stderr).toBe("Waiting up to 9s for pod/shop: Secret db does not exist\n");
  });

  it("warns about a code that can never fail the check", async () => {
    const { stderr } = await run(["check", "--kubeconfig", join(folder, "none"), "--fail-on", "NotRun,StaleSecret"]);
    expect(stderr.match(/--fail-on \w+ has no effect/g)).toEqual(["--fail-on NotRun has no effect"]);
  });

  it("rejects an unknown code, and suggests one", async () => {
    expect((await run(["check", "--fail-on", "StaleSecrets"])).stderr).toContain('Did you mean "StaleSecret"?');
  });

  it("passes under exec with opaque containers and placeholder Secrets", async () => {
    const flags = ["--containers", "opaque", "--placeholder-secrets", "--authorization", "AlwaysAllow"];
    const objects = from(job("hook", script("exit 1")), pod("app", secretVariable("token", "key")));
    const { code, stdout } = await run(["exec", ...flags, ...objects, ...checkCommand("--min-uptime", "0")]);
    expect(stdout).toMatch(/^warning: secret\/token.*without running any program/s);
    expect(code).toBe(0);
  });

  it("prints one line for a workload's skipped commands, unless all are requested", async () => {
    const kubeconfig = join(folder, "notes");
    const initContainers = [{ name: "setup", image: "example.com/setup:1" }];
    await (await start({ kubeconfig })).apply(pod("app", {}, { initContainers }));
    const notes = async (...flags: string[]) =>
      (await run(["check", "--kubeconfig", kubeconfig, ...flags])).stdout.match(/^note.*|"NotRun"/gm);
    expect(await notes()).toEqual([
      "note: pod/app: 2 commands were not really run (containers: setup, main); --all-notes lists them [NotRun]",
    ]);
    expect(await notes("--all-notes")).toHaveLength(2);
    expect(await notes("--json")).toHaveLength(2);
  });

  it("rejects a timeout without a unit", async () => {
    expect((await run(["check", "--timeout", "30"])).stderr).toContain("must be a duration");
  });
});

describe("a claim that waits for a default StorageClass", () => {
  const NOTICE = /^mockube: claim default\/data.* no default StorageClass.*kubectl --kubeconfig .+ annotate .* gp2 /gm;
  const EKS = ["--environment", "eks"];

  it("gets one line from exec, and fails check", async () => {
    const { code, stderr } = await run([
      "exec",
      ...EKS,
      ...from(claim(), statefulSet()),
      ...checkCommand("--timeout", "0"),
    ]);
    expect(stderr.match(NOTICE)).toHaveLength(1);
    expect(code).toBe(1);
  });

  it("gets no line if a volume without a class is available", async () => {
    const spec = { capacity: { storage: "1Mi" }, accessModes: ["ReadOnlyMany"], hostPath: { path: "/spare" } };
    const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "spare" }, spec };
    const { stdout, stderr } = await run(["exec", ...EKS, ...from(volume, claim()), ...checkCommand("--timeout", "0")]);
    expect(stdout).toContain("volume spare");
    expect(stderr).not.toMatch(NOTICE);
  });

  it("gets one line from up", async () => {
    const up = mockube(["up", "--memory", "--no-page", "--port", "0", "--dns-port", "0", ...EKS, ...from(claim())]);
    await up.shows(/mockube is ready/).finally(() => up.kill("SIGTERM"));
    expect((await up.ended).stderr.match(NOTICE)).toHaveLength(1);
  });

  it.each([
    {
      environment: "eks",
      spec: {},
      fixes: [" annotate --overwrite storageclass gp2"],
      outcome: "suggests marking a default class",
    },
    { environment: "none", spec: {}, fixes: ["--environment kind"], outcome: "suggests another environment" },
    {
      environment: "eks",
      spec: { storageClassName: "" },
      fixes: [],
      outcome: "prints nothing if the claim wants no class",
    },
    { environment: "kind", spec: {}, fixes: [], outcome: "prints nothing if there is a default class" },
  ] as const)("$outcome, for a claim created after the start", async ({ environment, spec, fixes }) => {
    const cluster = await start({ environment });
    const lines: string[] = [];
    const end = watchForMissingDefaultClass(cluster, "up", (line) => lines.push(line));
    await cluster.apply(claim(spec));
    end();
    expect(lines).toEqual(fixes.map((fix) => expect.stringContaining(fix)));
  });
});
