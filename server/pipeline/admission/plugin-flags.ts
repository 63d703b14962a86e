import type { PodSecuritySettings } from "../../../api/kinds/podsecurity/settings.js";
import { ADMISSION_PLUGINS } from "../../../api/kinds/releases/admission-plugins.js";
import { type Release, valuesInRelease } from "../../../api/kinds/releases/index.js";
import type { Feature } from "../../../api/kinds/releases/types.js";
import type { AdmissionPlugin } from "../contracts/admission.js";

/** The plugins in `--enable-admission-plugins` and `--disable-admission-plugins`. */
export interface AdmissionPluginFlags {
  /** Plugins to enable, as in kube-apiserver's `--enable-admission-plugins`. */
  readonly enable?: readonly string[];
  /** Plugins to disable, as in kube-apiserver's `--disable-admission-plugins`. */
  readonly disable?: readonly string[];
}

/** Admission plugin settings. */
export interface AdmissionSettings extends AdmissionPluginFlags {
  /** Defaults and exemptions for the PodSecurity plugin. */
  readonly podSecurity?: PodSecuritySettings;
}

/** The plugins of all versions, and whether each is on by default. */
const IS_ON_BY_DEFAULT = new Map(
  Object.values(ADMISSION_PLUGINS).flatMap((changes) => Object.entries(changes).filter(([, isOn]) => isOn !== null)),
);

/** All plugin names that the enable and disable flags accept in some version. */
export const ADMISSION_PLUGIN_NAMES: readonly string[] = [...IS_ON_BY_DEFAULT.keys()];
const isKnown = (name: string): boolean => IS_ON_BY_DEFAULT.has(name);

/** The plugins that are off by default and that mockube implements. AlwaysAdmit does nothing upstream either. */
const IMPLEMENTED = ["AlwaysAdmit", "OwnerReferencesPermissionEnforcement"];
/** Returns the named plugins that mockube accepts but does not implement. */
export const unimplementedPlugins = (names: readonly string[]): string[] =>
  names.filter((name) => !IMPLEMENTED.includes(name) && IS_ON_BY_DEFAULT.get(name) === false);

/**
 * Validates the plugin flags, and returns upstream's error messages. Source: apiserver pkg/server/options/admission.go
 * Validate.
 */
export function validatePluginFlags({ enable = [], disable = [] }: AdmissionPluginFlags, release: Release): string[] {
  const plugins = valuesInRelease(ADMISSION_PLUGINS, release);
  const unknownPluginErrors = (flag: string, names: readonly string[]): string[] =>
    names
      .filter((name) => !Object.hasOwn(plugins, name))
      .map((name) => `${flag} plugin ${JSON.stringify(name)} is unknown`);
  const conflicting = [...new Set(enable.filter((name) => disable.includes(name)))].sort();
  return [
    ...unknownPluginErrors("enable-admission-plugins", enable),
    ...unknownPluginErrors("disable-admission-plugins", disable),
    ...(conflicting.length > 0
      ? [`[${conflicting.join(" ")}] in enable-admission-plugins and disable-admission-plugins overlapped`]
      : []),
  ];
}

export const isPluginEnabled = (name: string, { enable = [], disable = [] }: AdmissionPluginFlags): boolean =>
  enable.includes(name) || (IS_ON_BY_DEFAULT.get(name) === true && !disable.includes(name));

/**
 * Returns the enabled plugins. Some of mockube's plugins are checks that upstream builds into the server itself. The
 * flags do not know their names, so they are always enabled.
 */
export const selectPlugins = (
  plugins: readonly AdmissionPlugin[],
  flags: AdmissionPluginFlags = {},
): readonly AdmissionPlugin[] => plugins.filter(({ name }) => !isKnown(name) || isPluginEnabled(name, flags));

/** Maps a plugin's name to the feature gate that must be enabled for the plugin to run. */
const GATES: Readonly<Record<string, Feature>> = {
  ClusterTrustBundleAttest: "ClusterTrustBundle",
  PodTopologyLabels: "PodTopologyLabelsAdmission",
  NodeDeclaredFeatureValidator: "NodeDeclaredFeatures",
  MutatingAdmissionPolicy: "MutatingAdmissionPolicy",
};

/** Filters out the plugins whose feature gate is disabled in `release`. */
export const pluginsForRelease = (release: Release, plugins: readonly AdmissionPlugin[]): readonly AdmissionPlugin[] =>
  plugins.filter(({ name }) => !(name in GATES) || release.features[GATES[name]]);
