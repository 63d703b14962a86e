/** Runs the real Helm, whose records the other tests only imitate. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { marked } from "../../docs/commands/markdown.js";
import { hasTool } from "../../support/tools.js";
import { canFollowAdvice, shell } from "../advice/follow.js";
import {
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  script,
  secretVariable,
  start,
  statefulSet,
} from "../support.js";
import { dataFindings, edited, withMetadata } from "./support.js";

const app = (claimName: string) =>
  deployment(
    { image: "nginx:1.27", volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] },
  );
const asHook = (object: Manifest, events: string) => withMetadata(object, { annotations: { "helm.sh/hook": events } });
const RENAMED = [withMetadata(claim(), { name: "files" }), app("files")];

/** Writes the objects as JSON, which Helm accepts like any other YAML. Returns the folder of the charts. */
function writeCharts(charts: Record<string, readonly object[]>): string {
  const folder = mkdtempSync(path.join(tmpdir(), "charts-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, objects] of Object.entries(charts)) {
    mkdirSync(path.join(folder, name, "templates"), { recursive: true });
    writeFileSync(path.join(folder, name, "Chart.yaml"), "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    for (const [i, object] of objects.entries())
      writeFileSync(path.join(folder, name, "templates", `${i}.yaml`), JSON.stringify(object, undefined, 1));
  }
  return folder;
}

async function startWithCharts(charts: Record<string, readonly object[]>) {
  const folder = writeCharts(charts);
  const cluster = await start({ pace: "instant" });
  const helm = async (command: string): Promise<string> => {
    await shell(`cd '${folder}' && helm ${command}`)(cluster, "");
    await cluster.time.advance(60_000);
    return dataFindings(cluster);
  };
  return { cluster, helm };
}

const GUIDE = readFileSync(new URL("../../../docs/helm.md", import.meta.url), "utf8");
const blockOfGuide = (info: string): string => marked(GUIDE, info) ?? expect.unreachable(`no block is marked ${info}`);
const runIn = async (folder: string, commands: string) => shell(`cd '${folder}' && ${commands}`)(await start(), "");

/** Returns the folder of the kustomizations, which have the label that the guide prunes by. */
function writeKustomizations(versions: Record<string, readonly object[]>): string {
  const folder = writeCharts(versions);
  for (const [name, objects] of Object.entries(versions))
    writeFileSync(
      path.join(folder, name, "kustomization.yaml"),
      `resources: [${objects.map((_, i) => `templates/${i}.yaml`)}]\n${blockOfGuide("yaml kustomization")}\n`,
    );
  return folder;
}

describe.runIf(canFollowAdvice)("the Kustomize script of the Helm guide", () => {
  const previous = [claim(), app("data")];

  it("passes an upgrade that keeps the claim", async () => {
    const current = [claim(), withMetadata(app("data"), { annotations: { version: "2" } })];
    await runIn(writeKustomizations({ previous, current }), blockOfGuide("sh kustomize"));
  });

  it.each([
    ["with", " --prune", /the data on claim data (was|will be) erased.*\[ErasedClaim\]/],
    ["without", "", /the data on claim data is stranded.*\[StrandedClaim\]/],
  ])("fails on a renamed claim %s pruning", async (_, flag, finding) => {
    const folder = writeKustomizations({ previous, current: RENAMED });
    await expect(runIn(folder, blockOfGuide("sh kustomize").replace(" --prune", flag))).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringMatching(finding),
    });
  });
});

describe.runIf(canFollowAdvice && hasTool("helm"))("a release of the real Helm", () => {
  it("passes the first command of the Helm guide", async () => {
    const folder = writeCharts({ chart: [claim(), app("data")] });
    await runIn(folder, `${blockOfGuide("sh chart")} > output`);
    expect(readFileSync(path.join(folder, "output"), "utf8")).toContain(blockOfGuide("text"));
  });

  it("fails the script of the Helm guide if its upgrade erases a claim", async () => {
    const folder = writeCharts({ previous: [claim(), app("data")], chart: RENAMED });
    await expect(runIn(folder, blockOfGuide("sh upgrade"))).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/the data on claim data (was|will be) erased.*\[ErasedClaim\]/),
    });
  });

  it("has the refused field in the first line of its report, before Helm's own text", async () => {
    const parallel = edited(statefulSet(), ({ spec }) => Object.assign(spec, { podManagementPolicy: "Parallel" }));
    const { cluster, helm } = await startWithCharts({ old: [statefulSet()], new: [parallel] });
    await helm("install shop old");
    await expect(helm("upgrade shop new")).rejects.toThrow();
    expect((await cluster.check({ timeoutMs: 0 })).text).toMatch(
      /^.*update of spec.podManagementPolicy.*\n(.*\n)+.*HelmReleaseFailed/,
    );
  });

  it("is read although its claim is JSON inside a list", async () => {
    const inList = (object: Manifest) => ({ apiVersion: "v1", kind: "List", items: [object] });
    const { helm } = await startWithCharts({ old: [claim(), inList(statefulSet())], new: [inList(claim())] });
    await helm("install shop old");
    expect(await helm("upgrade shop new")).toMatch(/^warning StrandedClaim.*revision 2 .* removed statefulset\/shop/s);
  });

  it("is a new installation after an uninstall that keeps the history", async () => {
    const { helm } = await startWithCharts({ old: [claim(), app("data")], new: RENAMED });
    await helm("install shop old");
    expect(await helm("upgrade shop new")).toMatch(/^warning ErasedClaim/);
    await helm("uninstall shop --keep-history");
    expect(await helm("install shop new --replace")).toBe("");
  });

  it("erases a claim that is a hook", async () => {
    const { cluster, helm } = await startWithCharts({
      chart: [asHook(claim(), "pre-install,pre-upgrade"), app("data")],
    });
    await helm("install shop chart");
    expect((await cluster.why("pvc/data")).text).toContain(
      "upgrading Helm release shop, which has the claim as a hook",
    );
    await cluster.delete("deployment/shop");
    await cluster.time.advance(60_000);
    expect(await helm("upgrade shop chart")).toMatch(/^warning ErasedClaim.*the claim is a hook/s);
  });

  it("regenerates the password of a hook that only an installation Job reads", async () => {
    const chartWith = (password: string) => [
      asHook(manifest("v1", "Secret", "login", { stringData: { password } }), "pre-install,pre-upgrade"),
      asHook(job("setup", { ...script("true"), ...secretVariable("login", "password") }), "post-install"),
      statefulSet(),
    ];
    const { helm } = await startWithCharts({ old: chartWith("first"), new: chartWith("second") });
    expect(await helm("install shop old")).toBe("");
    expect(await helm("upgrade shop new")).toMatch(/^warning StaleSecret.*the installation hook job\/setup/s);
  });
});
