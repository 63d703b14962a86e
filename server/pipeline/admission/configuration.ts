/** Reads a file for `--admission-control-config-file`. Source: apiserver pkg/admission/config.go. */

import { apiVersionOf } from "../../../api/kinds/kind.js";
import type { PodSecuritySettings } from "../../../api/kinds/podsecurity/settings.js";
import type { AdmissionConfiguration } from "../../../api/kinds/schema/api/apiserver.v1.js";
import { type BuiltInSchema, builtInSchema } from "../../../api/kinds/schema/schema.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import { createNotRegisteredError, readDocument } from "../../codec/document.js";
import { type AdmissionPluginFlags, type AdmissionSettings, isPluginEnabled } from "./plugin-flags.js";

interface ConfigurationFormat {
  readonly kind: string;
  readonly apiVersions: readonly string[];
  readonly schema: BuiltInSchema;
}

const CONFIGURATION: ConfigurationFormat = {
  kind: "AdmissionConfiguration",
  apiVersions: ["apiserver.config.k8s.io/v1", "apiserver.k8s.io/v1alpha1"],
  schema: builtInSchema("io.k8s.apiserver.pkg.apis.apiserver.v1.AdmissionConfiguration"),
};
const POD_SECURITY: ConfigurationFormat = {
  kind: "PodSecurityConfiguration",
  apiVersions: ["v1", "v1beta1", "v1alpha1"].map((version) => `pod-security.admission.config.k8s.io/${version}`),
  schema: builtInSchema("io.k8s.pod-security-admission.admission.api.v1.PodSecurityConfiguration"),
};

/**
 * mockube rejects a configuration for any of these plugins as unsupported. It applies the configuration of PodSecurity,
 * and ignores that of all other plugins.
 */
const PLUGINS_WITH_UNSUPPORTED_CONFIG = [
  "ResourceQuota",
  "MutatingAdmissionPolicy",
  "MutatingAdmissionWebhook",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionWebhook",
  "EventRateLimit",
  "ImagePolicyWebhook",
  "PodNodeSelector",
  "PodTolerationRestriction",
];

/**
 * Parses an admission configuration file, and returns its settings merged with `flags`. `read` loads other files that
 * it refers to. Throws if the file is invalid, with upstream's message, or if it has settings that mockube does not
 * support.
 */
export async function readConfiguration(
  text: string,
  flags: AdmissionPluginFlags,
  read: (path: string) => Promise<string>,
): Promise<AdmissionSettings> {
  const { plugins } = await decodeStrictly<AdmissionConfiguration>(text, CONFIGURATION, "failed to read plugin config");
  /** Returns the text of a plugin's configuration, or "" if it has none or is disabled. */
  const readPluginSettings = async (name: string): Promise<string> => {
    if (!isPluginEnabled(name, flags)) return "";
    // The first entry with the plugin's name counts.
    const { configuration, path } = plugins?.find((plugin) => plugin.name === name) ?? {};
    if (configuration !== undefined && configuration !== null) return stringifyLossless(configuration);
    return path ? read(path) : "";
  };

  for (const name of PLUGINS_WITH_UNSUPPORTED_CONFIG) {
    if (await readPluginSettings(name))
      throw new Error(`mockube does not support a configuration of the admission plugin ${name}`);
  }

  const podSecurityText = await readPluginSettings("PodSecurity");
  if (!podSecurityText) return flags;
  const { defaults, exemptions } = await decodeStrictly<PodSecuritySettings>(
    podSecurityText,
    POD_SECURITY,
    `couldn't init admission plugin "PodSecurity"`,
  );
  return { ...flags, podSecurity: { defaults, exemptions } };
}

async function decodeStrictly<T>(text: string, format: ConfigurationFormat, errorPrefix: string): Promise<T> {
  try {
    const { gvk, decode } = await readDocument(text);
    if (gvk.kind === "") throw new DecodeError(`Object 'Kind' is missing in '${text}'`);
    if (gvk.version === "") throw new DecodeError(`Object 'apiVersion' is missing in '${text}'`);
    if (gvk.kind !== format.kind || !format.apiVersions.includes(apiVersionOf(gvk)))
      throw createNotRegisteredError(gvk);
    const { object, strictErrors } = decode(format.schema);
    if (strictErrors.length > 0) throw new DecodeError(`strict decoding error: ${strictErrors.join(", ")}`);
    return object as T;
  } catch (error) {
    throw error instanceof DecodeError
      ? new Error(`failed to apply admission: ${errorPrefix}: ${error.message}`)
      : error;
  }
}
