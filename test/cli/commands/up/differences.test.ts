import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { describeDifferences } from "../../../../cli/commands/up/difference-warnings.js";
import { readRequestedSettings, withCreationSettings } from "../../../../cli/commands/up/settings.js";
import { planUp, type UpRequest } from "../../../../cli/flags/up-plan.js";
import type { FlagValues } from "../../../../cluster/options/flags/types.js";
import { type StartSettings, writeUpOptions } from "../../../../cluster/state/up-options.js";
import { resolveRelease, writeVersionFile } from "../../../../cluster/state/version-file.js";

let state: string;
beforeEach(() => {
  state = fs.mkdtempSync(path.join(os.tmpdir(), "differences-"));
  fs.writeFileSync(path.join(state, "store.db"), "");
});
afterEach(() => fs.rmSync(state, { recursive: true }));

const plan = (request: Partial<UpRequest>) => planUp({ commandLine: {}, state, exists: true, ...request });
function recordStart(config: FlagValues): Promise<StartSettings> {
  writeVersionFile(state, resolveRelease(undefined, config));
  writeUpOptions(state, plan({ config }).record);
  return readRequestedSettings(plan({ config }));
}
const warnings = async (settings: StartSettings | undefined, request: Partial<UpRequest>) =>
  (await describeDifferences(plan(request), { status: { status: "running" }, settings })).join("\n");

const featureGates = { MaxUnavailableStatefulSet: true };

describe("describeDifferences", () => {
  it.each<[FlagValues, FlagValues, RegExp]>([
    [{ pace: "real" }, { pace: "instant" }, /without --pace instant: to change that, run/],
    [{ containers: "opaque" }, {}, /with --containers opaque, which this command omits/],
    [{}, { nodes: 1 }, /without --nodes 1: .* --delete/],
    [{ nodePools: [{ name: "a" }] }, { nodePools: [{ name: "a", count: 2 }] }, /without the nodePools a \(2\)/],
    [{}, { kubernetesVersion: "1.35" }, /without --kubernetes-version 1.35: .* --delete/],
    [{}, { featureGates }, /without --feature-gates/],
    [{ featureGates }, {}, /with --feature-gates/],
  ])("reports a config that changed from %j to %j", async (before, config, expected) => {
    const settings = await recordStart(before);
    expect(await warnings(settings, { config: before })).toBe("");
    expect(await warnings(settings, { config })).toMatch(expected);
  });

  it("ignores defaults that are spelled out", async () => {
    const config = { nodes: 3, strict: false, featureGates: { MaxUnavailableStatefulSet: false } };
    expect(await warnings(await recordStart({ pace: "brisk" }), { config })).toBe("");
  });

  it("does not expect a command line to repeat what the state folder keeps", async () => {
    expect(
      await warnings(await recordStart({ nodes: 1, kubernetesVersion: "1.35", featureGates, from: "x" }), {}),
    ).toBe("");
  });

  it("reports edited and deleted manifests, but not rewritten ones or other files", async () => {
    const config = { from: path.join(state, "manifests") };
    const write = (name: string, text: string) => fs.writeFileSync(path.join(config.from, name), text);
    fs.mkdirSync(config.from);
    write("a.yaml", "red");
    const settings = await recordStart(config);
    write("a.yaml", "green");
    expect(await warnings(settings, { config })).toContain("before the files of --from");
    write("a.yaml", "red");
    write("notes.txt", "");
    expect(await warnings(settings, { config })).toBe("");
    fs.rmSync(config.from, { recursive: true });
    expect(await warnings(settings, { config })).toContain("before the files of --from");
  });

  it("compares nodes with those of the first start, or of a start that matched the cluster", async () => {
    const [first, restart] = [await recordStart({ nodes: 1 }), await recordStart({ nodes: 2 })];
    const request = { config: { nodes: 2 } };
    expect(await warnings(withCreationSettings(restart, first, false), request)).toContain("without --nodes 2");
    expect(await warnings(withCreationSettings(restart, undefined, false), request)).toContain("cannot tell");
    expect(await warnings(withCreationSettings(restart, undefined, true), request)).toBe("");
  });

  it("uses the state folder's record for a server of an older release", async () => {
    await recordStart({ strict: true, from: "x" });
    expect(await warnings(undefined, { config: { from: "x" } })).toMatch(/with --strict.*\ncannot tell .* --from/);
  });
});
