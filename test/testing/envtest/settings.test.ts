import { describe, expect, it } from "vitest";
import type { KubernetesVersion } from "../../../api/kinds/releases/index.js";
import { readArguments } from "../../../testing/envtest/arguments.js";
import { describeIgnoredSettings } from "../../../testing/envtest/ignored-settings.js";
import { parsePortRange } from "../../../testing/envtest/port-range.js";

const ignored = (flag: string, version: KubernetesVersion = "1.36"): string[] =>
  describeIgnoredSettings(readArguments([flag]), version);

describe("the envtest launcher", () => {
  it.each([
    "--feature-gates=CrossNamespaceVolumeDataSource=true",
    "--feature-gates=kube:SidecarContainers=false",
    "--feature-gates=AllAlpha=true",
    "--feature-gates=AllBeta=false",
    "--runtime-config=api/all=true",
    "--emulated-version=1.35",
    "--enable-admission-plugins=AlwaysPullImages",
    "--allow-privileged=false",
    "--oidc-client-id=shop",
  ])("warns that it ignores %s", (flag) => {
    expect(ignored(flag)).toEqual([expect.stringContaining(`mockube ignores ${flag}`)]);
  });

  it.each([
    "--feature-gates=",
    "--feature-gates=MaxUnavailableStatefulSet=true,kube:WatchList=false",
    "--feature-gates=MaxUnavailableStatefulSet=false, WatchList=True,AllAlpha=false",
    "--emulated-version=kube=1.36",
    "--enable-admission-plugins=OwnerReferencesPermissionEnforcement,Priority",
    "--allow-privileged",
    "--oidc-signing-algs=RS256",
    "--profiling=false",
  ])("does not warn about %s", (flag) => {
    expect(ignored(flag)).toEqual([]);
  });

  it.each([
    { mode: "RBAC", anonymous: true, count: 0 },
    { mode: "RBAC", anonymous: false, count: 0 },
    { mode: "RBAC,AlwaysAllow", anonymous: true, count: 1 },
    { mode: "AlwaysAllow", anonymous: false, count: 0 },
  ])("has $count warnings about --anonymous-auth=$anonymous under $mode", ({ mode, anonymous, count }) => {
    const flags = readArguments([`--authorization-mode=${mode}`, `--anonymous-auth=${anonymous}`]);
    expect(describeIgnoredSettings(flags, "1.36")).toHaveLength(count);
  });

  it("compares feature gates with the defaults of the cluster's version", () => {
    const flag = "--feature-gates=DynamicResourceAllocation=true";
    expect([ignored(flag, "1.33").length, ignored(flag, "1.34").length]).toEqual([1, 0]);
  });
});

it("accepts only the flags of the selected version", () => {
  const flag = "--watch-cache-max-events=5";
  expect(describeIgnoredSettings(readArguments([flag], "1.38"), "1.38")).toEqual([`mockube ignores ${flag}`]);
  expect(() => readArguments([flag], "1.37")).toThrow("unknown flag: --watch-cache-max-events");
});

describe("--service-node-port-range", () => {
  it("accepts a range, an offset, a single port and nothing", () => {
    expect(["80-90", "80+5", "80", ""].map(parsePortRange)).toEqual([[80, 90], [80, 85], [80, 80], undefined]);
  });

  it.each([
    ["90-80", "end port cannot be less than start port"],
    ["65535+1", "the port range cannot be greater than 65535"],
    ["1-2+3", "unable to parse port range"],
  ])("rejects %s", (range, why) => {
    expect(() => readArguments([`--service-node-port-range=${range}`])).toThrow(`flag: ${why}: ${range}`);
  });
});
