/** Checks feature gates and API versions, which a kind configuration can set in several places. */
import { KINDS } from "../../../../api/kinds/registry.js";
import { type GateSettings, parseGateSettings, validateGate } from "../../../../api/kinds/releases/gate-overrides.js";
import { type Release, servesResource } from "../../../../api/kinds/releases/index.js";
import { prefixError } from "../../../../host/user-error.js";
import type { KubeadmSettings } from "./kubeadm.js";
import type { TranslationReport } from "./report.js";

const GATE_FLAGS = [
  "apiServer.extraArgs.feature-gates",
  "controllerManager.extraArgs.feature-gates",
  "scheduler.extraArgs.feature-gates",
  "nodeRegistration.kubeletExtraArgs.feature-gates",
];
/** kind needs this gate for rootless containers. */
const ROOTLESS_GATE = "KubeletInUserNamespace";

export function takeGates(settings: KubeadmSettings): [string, boolean][] {
  // The gates of a ClusterConfiguration are kubeadm's own.
  const fields = settings.kind === "ClusterConfiguration" ? [] : settings.takeAll("featureGates.");
  const texts = [
    ...GATE_FLAGS.flatMap((flag) => settings.takeText(flag) ?? []),
    ...fields.map((gate) => gate.join("=")),
  ];
  try {
    return texts.flatMap((text) => Object.entries(parseGateSettings(text)));
  } catch (error) {
    throw prefixError(`the feature gates of ${settings.kind}`, error as Error);
  }
}

/** Returns the gates that mockube can apply, if there are any. */
export function selectGates(
  requested: readonly (readonly [string, boolean])[],
  { version }: Release,
  report: TranslationReport,
): GateSettings | undefined {
  const gates = new Map<string, boolean>();
  for (const [name, isOn] of requested) {
    const reason =
      gates.get(name) === !isOn ? "mockube's components share their gates" : validateGate(name, isOn, version);
    if (!reason) gates.set(name, isOn);
    else if (name === ROOTLESS_GATE) report.skip(`the feature gate ${name}`);
    else report.refuse(`the feature gate ${name}=${isOn}`, reason);
  }
  return gates.size > 0 ? Object.fromEntries(gates) : undefined;
}

/** Whether mockube serves what a key of `--runtime-config` selects. Undefined if it serves only a part. */
function isServed(key: string, release: Release): boolean | undefined {
  if (key === "api/all" || key === "api/beta") return undefined;
  if (["api/ga", "api/v1", "v1"].includes(key)) return true;
  return KINDS.some(
    (kind) => `${kind.group}/${kind.version}/${kind.resource}/`.startsWith(`${key}/`) && servesResource(release, kind),
  );
}

/** Accepts the settings, such as `batch/v1=true`, that are already true of mockube. */
export function checkRuntimeConfig(settings: readonly string[], release: Release, report: TranslationReport): void {
  for (const setting of settings) {
    const [key, value] = setting.split("=");
    if (isServed(key, release) !== (value !== "false"))
      report.refuse(`runtimeConfig ${setting}`, "mockube cannot switch API versions on or off");
  }
}
