import path from "node:path";
import type { AdmissionSettings, AdmissionPluginFlags } from "../../server/pipeline/admission/plugin-flags.js";
import { warn } from "../../cli/print.js";

/** Adds what the file of `--admission-control-config-file` says to the switches. Files that it names are looked for in the same folder. */
export async function admissionSettings(file: string | undefined, switches: AdmissionPluginFlags = {}): Promise<AdmissionSettings> {
  if (!file) return switches;
  const { readConfiguration } = await import("../../server/pipeline/admission/configuration.js");
  const { readYamlText } = await import("../copies/import-export/documents.js");
  return readConfiguration(await readYamlText(file, warn), switches, (name) => readYamlText(path.resolve(path.dirname(file), name), warn));
}
