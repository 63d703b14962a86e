/** The types of flag values: how each is parsed, and how it is written in a config file. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { didYouMean } from "../../../api/kinds/nearest.js";
import { type GateSettings, parseGateSettings } from "../../../api/kinds/releases/gate-overrides.js";
import { KUBERNETES_VERSIONS, parseKubernetesVersion } from "../../../api/kinds/releases/index.js";
import { parseDuration } from "../../../api/kinds/time.js";
import { cidrText, parseCIDRSloppy } from "../../../api/machinery/ip.js";
import { commandLine } from "../../../client/explanations/commands.js";
import { EXPECTED_CLUSTER_DOMAIN, isClusterDomain } from "../../../dns/domain.js";
import { PODS_MODES } from "../../../dns/plugins/kubernetes/zone.js";
import { readHead } from "../../../host/files/read-head.js";
import { CLUSTER_NAME_PATTERN } from "../../../host/named-clusters.js";
import { ADMISSION_PLUGIN_NAMES } from "../../../server/pipeline/admission/plugin-flags.js";
import { normalizeHost } from "../../identity/certificate-names.js";
import { parsePublishedListener } from "../gateway-ports.js";
import { parseServiceOverrides } from "../service-overrides.js";
import type { FlagValueType, ValueSchema } from "./types.js";

const MAX_PORT = 65535;
const STRING: ValueSchema = { type: "string" };
const mapOf = (additionalProperties: ValueSchema): ValueSchema => ({ type: "object", additionalProperties });

/** Resolves a path from a config file relative to `folder`. Also expands `~`, because no shell has done so. */
export const resolveConfigPath = (folder: string, text: string): string =>
  path.resolve(folder, text.replace(/^~(?=$|[\\/])/, homedir));

export function parseInteger(text: string, max: number): number {
  if (!/^\d+$/.test(text) || Number(text) > max) throw new Error(`must be a whole number from 0 to ${max}.`);
  return Number(text);
}

export function parseHostName(text: string): string {
  try {
    return normalizeHost(text);
  } catch {
    throw new Error("must be an IP address or a host name, without https:// or a port.");
  }
}

/** Parses a comma-separated list of names. */
export const parseNameList = (text: string): readonly string[] =>
  text
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);

export const boolean: FlagValueType = { schema: { type: "boolean" } };
export const string: FlagValueType = { schema: STRING };
export const filePath: FlagValueType = { schema: STRING, isPath: true };
export const host: FlagValueType = { schema: STRING, parse: parseHostName };
export const nameList: FlagValueType = { schema: { type: "array", items: STRING }, parse: parseNameList };
export const choice = (choices: readonly string[]): FlagValueType => ({ schema: { type: "string", enum: choices } });
export const integer = (maximum: number): FlagValueType => ({
  schema: { type: "integer", minimum: 0, maximum },
  parse: (text) => parseInteger(text, maximum),
});
export const port = integer(MAX_PORT);

/** Creates the type of a repeatable flag, whose arguments accumulate in a list. */
export const repeated = (
  parseItems: (text: string) => string | readonly string[] = String,
  items = STRING,
): FlagValueType => ({
  schema: { type: "array", items },
  parse: (text, previous: readonly string[] = []) => previous.concat(parseItems(text)),
});

export const filePaths: FlagValueType = { ...repeated(), isPath: true };

export const admissionPlugins = repeated((text) => {
  const names = parseNameList(text);
  const unknown = names.find((name) => !ADMISSION_PLUGIN_NAMES.includes(name));
  if (unknown)
    throw new Error(`kube-apiserver has no admission plugin ${unknown}.${didYouMean(unknown, ADMISSION_PLUGIN_NAMES)}`);
  return names;
}, choice(ADMISSION_PLUGIN_NAMES).schema);

export const clusterName = {
  schema: { type: "string", pattern: CLUSTER_NAME_PATTERN.source },
  parse(text: string): string {
    if (CLUSTER_NAME_PATTERN.test(text)) return text;
    throw new Error(
      "must be at most 63 lowercase letters, digits, '-' or '.', and start and end with a letter or digit.",
    );
  },
} satisfies FlagValueType;

export const duration: FlagValueType = {
  schema: STRING,
  parse(text) {
    if (/^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text) && parseDuration(text) > 0) return text;
    throw new Error("must be a positive duration, such as 500ms, 2s or 1m30s.");
  },
};

export const clusterDomain: FlagValueType = {
  schema: STRING,
  parse(text) {
    if (!isClusterDomain(text)) throw new Error(`must be ${EXPECTED_CLUSTER_DOMAIN}.`);
    return text;
  },
};

export const kubernetesVersion: FlagValueType = {
  schema: STRING,
  parse(text) {
    const version = parseKubernetesVersion(text);
    if (!version) throw new Error(`supported versions: ${KUBERNETES_VERSIONS.join(", ")}.`);
    return version;
  },
};

export const featureGates: FlagValueType = {
  schema: mapOf(boolean.schema),
  parse: (text, previous?: GateSettings) => ({ ...previous, ...parseGateSettings(text) }),
};

/**
 * The longest prefix allowed for the Service CIDR. The range must include a tenth address, which the kube-dns Service
 * uses.
 */
const MAX_SERVICE_PREFIX = 28;

export const serviceRange: FlagValueType = {
  schema: STRING,
  parse(text) {
    const cidr = parseCIDRSloppy(text);
    const isIPv4 = cidr?.addressBits === 32;
    if (isIPv4 && cidr.prefixLength <= MAX_SERVICE_PREFIX) return cidrText(cidr);
    throw new Error("must be an IPv4 CIDR with at least 16 addresses, such as 10.96.0.0/16.");
  },
};

/** The headers of ELF, Mach-O and PE files have zero bytes, which source code does not. */
const isNativeProgram = (file: string): boolean => !/\.(?:node|wasm)$/.test(file) && readHead(file, 16).includes("\0");

/** Maps image names to the URLs of modules. If the value comes from a config file, `folder` is that file's folder. */
export const imageModules: FlagValueType = {
  schema: mapOf(STRING),
  parse(text, previous?: object, folder?: string) {
    const [, name, file] = /^([^=]+)=(.+)$/.exec(text) ?? [];
    if (!name) throw new Error("expected NAME=FILE: --program example.com/shop=shop.js");
    const absolute = folder === undefined ? path.resolve(file) : resolveConfigPath(folder, file);
    if (!existsSync(absolute)) throw new Error(`there is no file ${absolute}`);
    if (isNativeProgram(absolute))
      throw new Error(
        `${absolute} is not a JavaScript module. To run a local program, use: mockube run --image ${commandLine(name, "--", absolute)}`,
      );
    return { ...previous, [name]: pathToFileURL(absolute).href };
  },
};

/** DNS ports by pods mode, such as `verified=10054,disabled=10055`. */
export const extraDnsPorts: FlagValueType = {
  schema: mapOf(port.schema),
  parse(text) {
    const ports: Record<string, number> = {};
    for (const part of text.split(",")) {
      const [mode, modePort] = part.split("=");
      if (!PODS_MODES.some((known) => known === mode) || modePort === undefined)
        throw new Error(`expected MODE=PORT, with ${PODS_MODES.join(", ")} for MODE.`);
      if (mode in ports) throw new Error(`${mode} is given twice.`);
      ports[mode] = parseInteger(modePort, MAX_PORT);
    }
    return ports;
  },
};

export const serviceAddresses: FlagValueType = {
  schema: mapOf(STRING),
  parse(text, previous: object = {}) {
    const [name = "", address, ...extraParts] = text.split("=");
    if (address === undefined || extraParts.length > 0)
      throw new Error("expected NAME.NAMESPACE=HOST:PORT, such as webhook.default=127.0.0.1:9443.");
    if (Object.hasOwn(previous, name)) throw new Error(`${name} is given twice.`);
    // The entry is parsed only to validate it.
    parseServiceOverrides({ [name]: address });
    return { ...previous, [name]: address };
  },
};

export const gatewayPorts: FlagValueType = {
  schema: mapOf({ ...port.schema, minimum: 1 }),
  parse(text, previous: object = {}) {
    const [, listener = "", localPort] = /^(.*)=([1-9]\d*)$/.exec(text) ?? [];
    if (!parsePublishedListener(listener) || Number(localPort) > MAX_PORT)
      throw new Error(
        `expected [NAMESPACE/]NAME:PORT=LOCAL_PORT with ports from 1 to ${MAX_PORT}, such as front:80=8080.`,
      );
    if (Object.hasOwn(previous, listener)) throw new Error(`${listener} is given twice.`);
    return { ...previous, [listener]: Number(localPort) };
  },
};
