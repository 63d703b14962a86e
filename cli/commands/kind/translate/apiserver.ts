/** Translates kube-apiserver's flags in a ClusterConfiguration to mockube's options. */
import path from "node:path";
import type { Release } from "../../../../api/kinds/releases/index.js";
import { readYamlText } from "../../../../cluster/manifests/documents.js";
import { FLAGS } from "../../../../cluster/options/flags/definitions.js";
import type { FlagKey } from "../../../../cluster/options/flags/types.js";
import { parseNameList } from "../../../../cluster/options/flags/value-types.js";
import { flagName } from "../../../../cluster/options/flags/values.js";
import type { KindSettings } from "../../../../cluster/options/kind-settings.js";
import { KIND_AUDIT_FOLDER } from "../../../../host/named-clusters.js";
import { describeError } from "../../../../host/user-error.js";
import { readConfiguration } from "../../../../server/pipeline/admission/configuration.js";
import { unimplementedPlugins } from "../../../../server/pipeline/admission/plugin-flags.js";
import { getFlagDefaults } from "../../../../testing/envtest/arguments.js";
import { parsePortRange } from "../../../../testing/envtest/port-range.js";
import { checkRuntimeConfig } from "./features.js";
import type { ApiServerFiles } from "./mounts.js";
import type { TranslationReport } from "./report.js";
import { reportUntranslated } from "./untranslated.js";

/** The options that have the name and the meaning of a flag of kube-apiserver. */
const SHARED_FLAGS: readonly FlagKey[] = [
  "anonymousAuth",
  "apiAudiences",
  "auditLogFormat",
  "auditLogMaxage",
  "auditLogMaxbackup",
  "auditLogMaxsize",
  "auditLogMode",
  "auditPolicyFile",
  "clientCaFile",
  "disableAdmissionPlugins",
  "serviceAccountIssuer",
  "serviceAccountJwksUri",
  "serviceAccountKeyFile",
  "serviceAccountSigningKeyFile",
  "serviceClusterIpRange",
  "tokenAuthFile",
];
/** The files that kubeadm generates. mockube has its own. */
const GENERATED_FILE = /^\/etc\/kubernetes\/pki\/(ca\.crt|sa\.key|sa\.pub)$/;

interface ApiServerContext {
  readonly release: Release;
  readonly state: string;
  readonly files: ApiServerFiles;
  readonly report: TranslationReport;
}

interface ApiServerTranslation extends Pick<KindSettings, "nodePorts" | "podSecurity"> {
  /** Keys and values as in mockube's config file. They are not validated yet. */
  readonly options?: Partial<Record<FlagKey, unknown>>;
}

type ApiServerFlags = ReadonlyMap<string, string>;

function toOptionValue(key: FlagKey, text: string, files: ApiServerFiles): unknown {
  const { schema, isPath } = FLAGS[key].type;
  if (isPath && GENERATED_FILE.test(text) && !files.useMount(text)) return undefined;
  if (isPath) return schema.items ? [files.locate(text)] : files.locate(text);
  if (schema.items) return parseNameList(text);
  if (schema.type === "integer" && /^\d+$/.test(text)) return Number(text);
  if (schema.type === "boolean" && /^(true|false)$/i.test(text)) return text.toLowerCase() === "true";
  return text;
}

function selectPlugins(names: readonly string[], report: TranslationReport): string[] {
  const missing = unimplementedPlugins(names);
  for (const name of missing) {
    // kubeadm enables this plugin anyway, so a patch that lists it asks for nothing new.
    if (name === "NodeRestriction") report.skip(`the admission plugin ${name}`);
    else report.refuse(`the admission plugin ${name}`);
  }
  return names.filter((name) => !missing.includes(name));
}

function chooseAuthorization(modes: readonly string[]): string {
  if (modes.includes("AlwaysAllow")) return "AlwaysAllow";
  if (modes.filter((mode) => mode !== "Node").join() === "RBAC") return "RBAC";
  throw new Error("mockube has only RBAC and AlwaysAllow");
}

/** The file can name others, whose paths are also the API server's. */
async function readPodSecurity(file: string, flags: ApiServerFlags, { files, report }: ApiServerContext) {
  const read = (name: string): Promise<string> => readYamlText(files.locate(name), (line) => report.note(line));
  const plugins = {
    enable: parseNameList(flags.get("enable-admission-plugins") ?? ""),
    disable: parseNameList(flags.get("disable-admission-plugins") ?? ""),
  };
  const readNested = (name: string): Promise<string> => read(path.resolve("/", path.dirname(file), name));
  return (await readConfiguration(await read(file), plugins, readNested)).podSecurity;
}

/** Throws the reason if the flag's value cannot be translated. */
async function translateFlag(
  name: string,
  flags: ApiServerFlags,
  context: ApiServerContext,
): Promise<ApiServerTranslation> {
  const { release, state, files, report } = context;
  const value = flags.get(name) ?? "";
  switch (name) {
    case "admission-control-config-file":
      return { podSecurity: await readPodSecurity(value, flags, context) };
    case "audit-log-path":
      files.useMount(value);
      return { options: { auditLogPath: path.join(state, KIND_AUDIT_FOLDER, "audit.log") } };
    case "authorization-mode":
      return { options: { authorization: chooseAuthorization(parseNameList(value)) } };
    case "enable-admission-plugins":
      return { options: { enableAdmissionPlugins: selectPlugins(parseNameList(value), report) } };
    case "runtime-config":
      checkRuntimeConfig(parseNameList(value), release, report);
      return {};
    case "service-node-port-range":
      return { nodePorts: parsePortRange(value) };
  }
  const key = SHARED_FLAGS.find((candidate) => flagName(candidate) === name);
  if (key) return { options: { [key]: toOptionValue(key, value, files) } };
  // kubeadm turns these two on, so their defaults would be a change.
  const isSetByKubeadm = name === "allow-privileged" || name === "enable-bootstrap-token-auth";
  if (isSetByKubeadm || value !== getFlagDefaults(release.version)[name])
    reportUntranslated(`ClusterConfiguration.apiServer.extraArgs.${name}`, value, report);
  return {};
}

export async function translateApiServer(
  flags: ApiServerFlags,
  context: ApiServerContext,
): Promise<ApiServerTranslation> {
  const options: NonNullable<ApiServerTranslation["options"]> = {};
  const translation: ApiServerTranslation = {};
  for (const [name, value] of flags) {
    if (value === "") continue;
    try {
      const part = await translateFlag(name, flags, context);
      Object.assign(translation, part);
      Object.assign(options, part.options);
    } catch (error) {
      context.report.refuse(`the API server's --${name}=${value}`, describeError(error));
    }
  }
  // Without a policy, kube-apiserver logs nothing, but mockube would log everything.
  if (options.auditLogPath && !options.auditPolicyFile) {
    options.auditLogPath = undefined;
    context.report.skip("--audit-log-path without a policy");
  }
  return { ...translation, options };
}
