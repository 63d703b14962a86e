import path from "node:path";
import { describe, expect, it } from "vitest";
import { formatFlags, planUp, type UpPlan, type UpRequest } from "../../../cli/flags/up-plan.js";
import { BEHAVIOUR_KEYS } from "../../../cluster/options/flags/saved.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { flagName } from "../../../cluster/options/flags/values.js";
import { read } from "../../repository/files.js";

const plan = (request: Partial<UpRequest>): UpPlan =>
  planUp({ commandLine: {}, state: "s", exists: request.previous !== undefined, ...request });

describe("planUp", () => {
  it("lets flags replace lists and alternatives of a config file, and merge with its maps", () => {
    const { specifiedFlags: specified } = plan({
      config: { memory: true, nodePools: "pools", san: ["a"], strict: true, featureGates: { A: true, B: true } },
      commandLine: { state: "s", nodes: 1, san: ["b"], strict: false, featureGates: { B: false } },
    });
    expect(specified).toEqual({ state: "s", nodes: 1, san: ["b"], strict: false, featureGates: { A: true, B: false } });
  });

  it("logs errors by default only in the background", () => {
    const commandLines = [{}, { detach: true }, { detach: true, logLevel: "silent" }] as const;
    expect(commandLines.map((commandLine) => plan({ commandLine }).flags.logLevel)).toEqual([
      "silent",
      "error",
      "silent",
    ]);
  });

  it("gives free ports only to named clusters", () => {
    expect(plan({}).flags).toMatchObject({ port: 6443, dnsPort: 10053 });
    expect(plan({ name: "a" }).flags).toMatchObject({ port: 0, dnsPort: 0, pagePort: 0 });
  });

  it("resumes a named cluster with its first options, after a start that overrode them", () => {
    const first = plan({
      name: "a",
      commandLine: { pace: "real", corefile: "c", kubernetesVersion: "1.34", json: true },
    });
    const second = plan({ name: "a", previous: first.record, commandLine: { pace: "instant" } });
    expect(second).toMatchObject({ flags: { pace: "instant" } });
    const third = plan({ name: "a", previous: second.record });
    expect(third.resumedFlags).toEqual({ pace: "real", corefile: path.resolve("c") });
    expect(third.droppedFlags).toEqual({ pace: "instant" });
  });

  it("replaces the saved options with a config file, and uses its snapshot only once", () => {
    const first = plan({ name: "a", config: { strict: true, fromSnapshot: "f" } });
    const second = plan({ name: "a", previous: first.record, config: { pace: "real", fromSnapshot: "f" } });
    expect(second.record.saved).toEqual({ pace: "real" });
    expect([first.flags.fromSnapshot, second.flags.fromSnapshot]).toEqual(["f", undefined]);
  });

  it("does not repeat an import when a named cluster resumes", () => {
    const first = plan({ name: "a", config: { from: "manifests" } });
    expect([first.flags.from, plan({ name: "a", previous: first.record }).flags.from]).toEqual([
      "manifests",
      undefined,
    ]);
  });

  it("reports the options that a start loses, apart from defaults and stored settings", () => {
    const commandLine = { publishNodeports: true, realImages: ["a", "b"], port: 6443, nodes: 1 };
    const { record } = plan({ commandLine });
    const restart = plan({ previous: record });
    expect(formatFlags(restart.droppedFlags)).toBe("--publish-nodeports --real-images a,b");
    expect(restart.isUnchanged).toBe(false);
    expect(plan({ previous: record, commandLine }).isUnchanged).toBe(true);
  });
});

describe("the saved options of a cluster without a name", () => {
  const BEHAVIOUR: FlagValues = { environment: "kind", pace: "real", clock: "manual", controllers: ["gc"] };
  const RISKY: FlagValues = {
    program: { app: "file:///app.js" },
    run: [{ image: "app", command: ["app"] }],
    realImages: ["*"],
    authorization: "AlwaysAllow",
    tokenAuthFile: "/tokens",
    clientCaFile: "/ca",
    serviceAccountKeyFile: ["/key"],
    disableAdmissionPlugins: ["PodSecurity"],
    host: "0.0.0.0",
    pageHost: "0.0.0.0",
    port: 7443,
    etcdPort: 2379,
    publishNodeports: true,
    publishIngress: 8080,
    exportOnExit: "/export",
    auditLogPath: "/audit",
    internalKubeconfig: "/kubeconfig",
  };
  const ALL = { ...BEHAVIOUR, ...RISKY };

  it("are those that decide its behaviour", () => {
    const { record, flags } = plan({ config: ALL });
    expect(flags).toMatchObject(ALL);
    expect(record.saved).toEqual(BEHAVIOUR);
    expect(plan({ previous: record })).toMatchObject({ flags: BEHAVIOUR, droppedFlags: RISKY });
  });

  it.each([
    ["the last start of an earlier release", { lastStart: ALL }],
    ["the copied folder of a named cluster", { lastStart: {}, saved: ALL }],
  ])("are taken from %s, without the risky ones", (_, previous) => {
    const { resumedFlags, record } = plan({ previous });
    expect([resumedFlags, record.saved]).toEqual([BEHAVIOUR, BEHAVIOUR]);
  });

  it("are overridden by flags for one start, and replaced by a config file", () => {
    const second = plan({ previous: plan({ commandLine: BEHAVIOUR }).record, commandLine: { pace: "instant" } });
    expect(second.flags).toMatchObject({ ...BEHAVIOUR, pace: "instant" });
    expect(plan({ previous: second.record }).resumedFlags).toEqual(BEHAVIOUR);
    expect(plan({ previous: plan({ previous: second.record, config: {} }).record }).resumedFlags).toEqual({});
  });

  it("keep closed what the user has closed, such as the ports of the environment local", () => {
    const closed = { publishNodeports: false, anonymousAuth: false, page: false };
    const { record } = plan({ commandLine: { environment: "local", ...closed } });
    expect(plan({ previous: record, isLocal: true }).flags).toMatchObject(closed);
  });

  it("have no environment if it named none", () => {
    expect(plan({ previous: plan({}).record }).flags.environment).toBeUndefined();
  });

  it("are those that the manual lists", () => {
    const list = /A cluster without a name saves these options:(.*?)\n\n[^-]/s.exec(read("docs/clusters.md"));
    const documented = [...(list?.[1] ?? "").matchAll(/`--([a-z-]+)`/g)].map(([, name]) => name);
    expect(documented.toSorted()).toEqual(BEHAVIOUR_KEYS.map(flagName).toSorted());
  });
});

describe("formatFlags", () => {
  it("sets apart the options that have no flag", () => {
    const run = [{ image: "app", command: ["app"] }];
    expect(formatFlags({ certManager: true, run, nodes: 1 })).toBe(
      "--cert-manager --nodes 1 and the run entries for app",
    );
    expect(formatFlags({ run })).toBe("the run entries for app");
    expect(formatFlags({})).toBe("");
  });
});
