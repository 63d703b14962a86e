/** Finds the settings that the launcher accepts without effect, so that no suite relies on one unawares. */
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
/** Logging, profiling and the connection to etcd change no response of the API. */
const IRRELEVANT = /^(v|vmodule|log-.*|logging-format|(contention-)?profiling|etcd-(servers|\w+file|.*-timeout))$/;
/** Switches that are off in kube-apiserver by default, and always on in mockube. */
const ALWAYS_ON = ["allow-privileged", "enable-bootstrap-token-auth"];

const isTrue = (value: string): boolean => /^(1|t|true)$/i.test(value.trim());

/** Whether a setting such as `Gate=true` or `kube:Gate=true` changes a feature gate's default. */
function changesGate(setting: string, version: KubernetesVersion): boolean {
  const [name, value = ""] = setting.replace(/^\s*(kube)?:/, "").split("=");
  const gate = name.trim();
  // some beta gates are on by default and some are off, so either value changes some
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

/** One warning for each setting. */
export const describeIgnoredSettings = (flags: EnvtestFlags, version: KubernetesVersion): string[] =>
  [...flags.keys()].flatMap((name) =>
    [...new Set(ignoredValues(flags, name, version))].map(
      (value) => `mockube ignores --${name}=${value}${HINTS[name] ?? ""}`,
    ),
  );
