/** Finds flags that are accepted but have no effect, so that users can be warned. */

import { type GateSettings, parseGateSettings, toGateOverrides } from "../../api/kinds/releases/gate-overrides.js";
import type { KubernetesVersion } from "../../api/kinds/releases/index.js";
import { unimplementedPlugins } from "../../server/pipeline/admission/plugin-flags.js";
import {
  type EnvtestFlags,
  getAuthorizationModes,
  getFlagDefaults,
  getFlagList,
  getFlagValue,
  isTrue,
} from "./arguments.js";

/** The flags that mockube fully implements. */
const APPLIED = [
  /^(bind-address|secure-port|cert-dir|tls-cert-file|tls-private-key-file)$/,
  /^(client-ca-file|token-auth-file|api-audiences|authorization-mode)$/,
  /^service-account-(issuer|key-file|signing-key-file|jwks-uri)$/,
  /^(disable-admission-plugins|admission-control-config-file|service-node-port-range)$/,
  /^audit-(policy-file|log-(path|format|mode|maxsize|maxbackup|maxage))$/,
];
/** Flags for logging, profiling and etcd, which do not affect API responses. */
const IRRELEVANT = /^(v|vmodule|log-.*|logging-format|(contention-)?profiling|etcd-(servers|\w+file|.*-timeout))$/;
/** Switches that are off in kube-apiserver by default, and always on in mockube. */
const ALWAYS_ON = ["allow-privileged", "enable-bootstrap-token-auth"];

/** Whether mockube can apply a setting such as `Gate=true` or `kube:Gate=true`. */
function isSupportedGate(setting: string, version: KubernetesVersion): boolean {
  try {
    toGateOverrides(parseGateSettings(setting), version);
    return true;
  } catch {
    return false;
  }
}

/** Returns the part of `--feature-gates` that mockube can apply. `describeIgnoredSettings` warns about the rest. */
export const selectFeatureGates = (flags: EnvtestFlags, version: KubernetesVersion): GateSettings =>
  parseGateSettings(
    (getFlagList(flags, "feature-gates") ?? []).filter((setting) => isSupportedGate(setting, version)).join(),
  );

/** Returns the values of one flag that mockube ignores. */
function ignoredValues(flags: EnvtestFlags, name: string, version: KubernetesVersion): readonly string[] {
  const value = getFlagValue(flags, name) ?? "";
  const list = getFlagList(flags, name) ?? [];
  switch (name) {
    case "anonymous-auth":
      // AlwaysAllow turns anonymous access off.
      return isTrue(value) && getAuthorizationModes(flags).includes("AlwaysAllow") ? [value] : [];
    case "feature-gates":
      return list.filter((setting) => !isSupportedGate(setting, version));
    case "runtime-config":
      return list;
    case "emulated-version":
      return list.filter((setting) => setting.replace(/^kube=/, "") !== version);
    case "enable-admission-plugins":
      return unimplementedPlugins(list);
    case "service-cluster-ip-range":
      return value.split(",").filter((cidr) => cidr.includes(":"));
  }
  if ([...APPLIED, IRRELEVANT].some((pattern) => pattern.test(name))) return [];
  // Every other flag has a fixed value in mockube, usually its default. Warn only if the
  // user asked for a different value.
  const fixedValue = ALWAYS_ON.includes(name) ? "true" : getFlagDefaults(version)[name];
  const isSwitch = fixedValue === "true" || fixedValue === "false";
  // The default of a list flag is written as `[a,b]`.
  const matchesFixedValue = isSwitch
    ? isTrue(value) === isTrue(fixedValue)
    : [value, `[${list.join(",")}]`].includes(fixedValue);
  return matchesFixedValue ? [] : [value];
}

const HINTS: Readonly<Record<string, string>> = {
  "emulated-version": ": use envtest-assets --kubernetes-version",
  "service-cluster-ip-range": ": dual-stack is not supported",
};

/** Returns one warning per ignored flag value. */
export const describeIgnoredSettings = (flags: EnvtestFlags, version: KubernetesVersion): string[] =>
  [...flags.keys()].flatMap((name) =>
    [...new Set(ignoredValues(flags, name, version))].map(
      (value) => `mockube ignores --${name}=${value}${HINTS[name] ?? ""}`,
    ),
  );
