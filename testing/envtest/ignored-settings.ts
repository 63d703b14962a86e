/** Finds flags that are accepted but have no effect, so that users can be warned. */
import { DEFAULT_GATES } from "../../api/kinds/releases/default-gates.js";
import type { KubernetesVersion } from "../../api/kinds/releases/index.js";
import { FLAGS } from "../../server/http/flags.js";
import { unimplementedPlugins } from "../../server/pipeline/admission/plugin-flags.js";
import { type EnvtestFlags, getFlagList, getFlagValue } from "./arguments.js";

/** The flags that the launcher applies in full. */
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

const isTrue = (value: string): boolean => /^(1|t|true)$/i.test(value.trim());

/** Whether a setting such as `Gate=true` or `kube:Gate=true` changes a feature gate's default. */
function changesGate(setting: string, version: KubernetesVersion): boolean {
  const [name, value = ""] = setting.replace(/^\s*(kube)?:/, "").split("=");
  const gate = name.trim();
  // Beta gates have mixed defaults, so either value of AllBeta changes at least one gate.
  if (gate === "AllBeta") return true;
  return isTrue(value) !== (Object.hasOwn(DEFAULT_GATES, gate) && DEFAULT_GATES[gate].includes(version));
}

function ignoredValues(flags: EnvtestFlags, name: string, version: KubernetesVersion): readonly string[] {
  const [value = "", list = []] = [getFlagValue(flags, name), getFlagList(flags, name)];
  switch (name) {
    case "feature-gates":
      return list.filter((setting) => changesGate(setting, version));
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
  const actual = ALWAYS_ON.includes(name) ? "true" : FLAGS[name];
  const isSwitch = actual === "true" || actual === "false";
  const matches = isSwitch ? isTrue(value) === isTrue(actual) : [value, `[${list.join(",")}]`].includes(actual);
  return matches ? [] : [value];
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
