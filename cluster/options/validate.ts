/** Validates cluster options at runtime, for JavaScript callers. */

import { didYouMean } from "../../api/kinds/nearest.js";
import type { PodSecuritySettings } from "../../api/kinds/podsecurity/settings.js";
import { MODES } from "../../api/kinds/podsecurity/standards.js";
import { KUBERNETES_VERSIONS, parseKubernetesVersion } from "../../api/kinds/releases/index.js";
import { EXPECTED_CLUSTER_DOMAIN, isClusterDomain } from "../../dns/domain.js";
import { PODS_MODES } from "../../dns/plugins/kubernetes/zone.js";
import { CONTAINER_MODES } from "../../kubelet/placeholder/annotations.js";
import { FORMATS } from "../../server/audit/event.js";
import { ADMISSION_PLUGIN_NAMES, unimplementedPlugins } from "../../server/pipeline/admission/plugin-flags.js";
import {
  findOptionProblems,
  flag,
  hasMethods,
  isNonEmptyString,
  isNonNegativeInteger,
  isObject,
  isPort,
  isStringList,
  joinWithOr,
  nestedOptions,
  type OptionRule,
  oneOf,
  port,
  quoted,
  stringList,
  text,
} from "../arguments/rules.js";
import type { AuditSettings } from "../audit/log.js";
import type { RequestRecordingOptions } from "../audit/request-recorder.js";
import { parsePublishedListener } from "./gateway-ports.js";
import {
  AUTHORIZATION_MODES,
  type ClusterOptions,
  type DnsSettings,
  ENVIRONMENT_CHOICES,
  IMAGE_MODES,
  PACES,
  WEBHOOKS_MODES,
} from "./index.js";
import { findMappingProblems, isImageName } from "./mappings.js";
import { validateNodePools } from "./node-pools.js";

const file: OptionRule = { expected: "a file path", isValid: isNonEmptyString };
const callback: OptionRule = { expected: "a function", isValid: (value) => typeof value === "function" };
const CLOCK_NAMES = ["real", "manual", "skipping"];

const DNS: Readonly<Record<keyof DnsSettings, OptionRule>> = {
  corefile: { ...text, expected: "the path of a Corefile" },
  pods: oneOf(PODS_MODES),
  upstream: { expected: "addresses of name servers", isValid: isNonEmptyString },
  print: callback,
  extra: {
    expected: `ports by mode: ${joinWithOr(PODS_MODES)}`,
    isValid: (value) =>
      isObject(value) &&
      Object.entries(value as object).every(
        ([mode, modePort]) => PODS_MODES.includes(mode as "insecure") && isPort(modePort),
      ),
  },
  grpc: nestedOptions({ port, plaintext: flag }),
};
const REQUEST_RECORDING: Readonly<Record<keyof RequestRecordingOptions, OptionRule>> = {
  keep: { expected: "a whole number", isValid: isNonNegativeInteger },
  objects: flag,
  controllers: flag,
  calls: flag,
};
/** Checks only the shape of the settings. The admission plugin validates their values. */
const POD_SECURITY: Readonly<Record<keyof PodSecuritySettings, OptionRule>> = {
  defaults: nestedOptions(
    Object.fromEntries(MODES.flatMap((mode) => [mode, `${mode}-version`]).map((name) => [name, text])),
  ),
  exemptions: nestedOptions({
    usernames: stringList("users"),
    namespaces: stringList("namespaces"),
    runtimeClasses: stringList("runtime classes"),
  }),
};

const AUDIT: Readonly<Record<keyof AuditSettings, OptionRule>> = {
  onEvent: callback,
  lines: {
    expected: `an object: { write, format: ${joinWithOr(quoted(Object.keys(FORMATS)))} }`,
    isValid: (value) =>
      hasMethods("write")(value) && Object.hasOwn(FORMATS, (value as AuditSettings["lines"])?.format ?? "json"),
  },
  policy: {
    expected: "the text of a policy, or its content",
    isValid: (value) => isNonEmptyString(value) || isObject(value),
  },
};

const unknownPlugins = (value: unknown): string[] =>
  isStringList(value) ? (value as string[]).filter((name) => !ADMISSION_PLUGIN_NAMES.includes(name)) : [];
const plugins: OptionRule = {
  expected: "a list of kube-apiserver's admission plugins",
  isValid: (value) => isStringList(value) && unknownPlugins(value).length === 0,
  hint(value) {
    const [name] = unknownPlugins(value);
    // The suggestion starts with a space. Add a period before it, to end the previous sentence.
    return name === undefined ? "" : didYouMean(name, ADMISSION_PLUGIN_NAMES).replace(/^ /, ". ");
  },
};

/** Whether a value is a `[token, user]` pair. */
const isTokenEntry = (entry: unknown): boolean =>
  Array.isArray(entry) && isNonEmptyString(entry[0]) && isObject(entry[1]) && typeof entry[1].name === "string";

/** The rule for each option of `startCluster`. */
const OPTIONS: Readonly<Record<keyof ClusterOptions, OptionRule>> = {
  state: { expected: "a folder path", isValid: (value) => typeof value === "string" },
  fsync: flag,
  host: {
    expected: "an address or a host name",
    isValid: isNonEmptyString,
  },
  san: stringList("names and addresses"),
  port,
  dnsPort: {
    expected: `${port.expected}, or false`,
    isValid: (value) => value === false || isPort(value),
  },
  control: nestedOptions({ port }),
  etcd: nestedOptions({ port }),
  fromSnapshot: file,
  publishNodePorts: {
    expected: "true, false or a function that receives warnings",
    isValid: (value) => typeof value === "boolean" || typeof value === "function",
  },
  dns: nestedOptions(DNS),
  kubernetesVersion: {
    expected: joinWithOr(quoted(KUBERNETES_VERSIONS)),
    isValid: (value) => typeof value === "string" && parseKubernetesVersion(value) !== undefined,
  },
  featureGates: {
    expected: "an object with true or false for each gate",
    isValid: (value) => isObject(value) && Object.values(value ?? {}).every((isOn) => typeof isOn === "boolean"),
  },
  environment: oneOf(ENVIRONMENT_CHOICES),
  nodes: {
    expected: "a whole number up to 50000",
    isValid: (value) => isNonNegativeInteger(value) && Number(value) <= 50_000,
  },
  nodePools: {
    expected: "a list of node pools",
    isValid: (value) => validateNodePools(value).length === 0,
    hint: (value) => `. ${validateNodePools(value)[0]}`,
  },
  run: {
    expected: "a list of image mappings",
    isValid: (value) => findMappingProblems(value).length === 0,
    hint: (value) => `. ${findMappingProblems(value)[0].text}`,
  },
  realImages: {
    expected: 'a list of image names without digests, or ["*"]',
    isValid: (value) => Array.isArray(value) && value.every((name) => name === "*" || isImageName(name)),
  },
  enforceLimits: flag,
  shutdownSeconds: {
    expected: "a whole number up to 86400",
    isValid: (value) => isNonNegativeInteger(value) && Number(value) <= 86_400,
  },
  pace: oneOf(PACES),
  images: oneOf(IMAGE_MODES),
  strict: flag,
  failOnAssumption: flag,
  assumeSuccess: flag,
  containers: oneOf(CONTAINER_MODES),
  placeholderSecrets: flag,
  certManager: flag,
  programs: {
    otherNames: ["image"],
    expected: "an object that maps image names to programs: functions, or objects with a function `fetch`",
    isValid: (value) =>
      isObject(value) &&
      Object.values(value as object).every(
        (program) => typeof program === "function" || (isObject(program) && hasMethods("fetch")(program)),
      ),
  },
  maxPods: { expected: "a whole number", isValid: isNonNegativeInteger },
  programMemory: { expected: "a number of bytes", isValid: isNonNegativeInteger },
  nodeMonitorGracePeriodMs: {
    expected: "a positive number of milliseconds",
    isValid: (value) => Number.isFinite(value) && Number(value) > 0,
  },
  shortestStopMs: {
    expected: "a number of milliseconds",
    isValid: (value) => Number(value) >= 0,
  },
  from: { expected: "a file or folder path", isValid: isNonEmptyString },
  kubeconfig: file,
  controllers: {
    expected: "true, false or a list of controllers",
    isValid: (value) => typeof value === "boolean" || isStringList(value),
  },
  tokens: {
    expected: 'a Map from tokens to users: new Map([["secret", { name: "jane", groups: [] }]])',
    isValid: (value) =>
      isObject(value) && Symbol.iterator in (value as object) && [...(value as Iterable<unknown>)].every(isTokenEntry),
  },
  clusterDomain: { expected: EXPECTED_CLUSTER_DOMAIN, isValid: isClusterDomain },
  serviceClusterIPRange: { expected: "an IPv4 network such as 10.96.0.0/16", isValid: isNonEmptyString },
  admission: nestedOptions({ enable: plugins, disable: plugins, podSecurity: nestedOptions(POD_SECURITY) }),
  certificate: nestedOptions({
    cert: { expected: "PEM text", isValid: isNonEmptyString },
    key: { expected: "PEM text", isValid: isNonEmptyString },
  }),
  flags: { expected: "an object of flags and their values", isValid: isObject },
  clientCaFile: file,
  authorization: oneOf(AUTHORIZATION_MODES),
  anonymousAuth: { expected: "true or false", isValid: (value) => typeof value === "boolean" },
  publishIngress: nestedOptions({ port, tlsPort: port }),
  gatewayApi: flag,
  gatewayClasses: stringList("class names"),
  publishGateway: {
    expected: 'ports from 1 to 65535 by listener: { "default/front:80": 8080 }',
    isValid: (value) =>
      isObject(value) &&
      Object.entries(value as object).every(
        ([key, local]) => parsePublishedListener(key) && isPort(local) && local > 0,
      ),
  },
  services: { expected: 'addresses by Service: { "webhook.default": "127.0.0.1:9443" }', isValid: isObject },
  webhooks: oneOf(WEBHOOKS_MODES),
  outside: flag,
  clock: {
    expected: `${quoted(CLOCK_NAMES).join(", ")} or a clock`,
    isValid: (value) => CLOCK_NAMES.includes(value as string) || hasMethods("now", "setTimeout", "clearTimeout")(value),
  },
  audit: nestedOptions(AUDIT),
  requests: {
    ...nestedOptions(REQUEST_RECORDING),
    expected: `${nestedOptions(REQUEST_RECORDING).expected}, true or false`,
    isValid: (value) => typeof value === "boolean" || isObject(value),
  },
  page: callback,
  lifecycle: { expected: "an object with status and stop", isValid: hasMethods("status", "stop") },
  seed: { expected: "a number", isValid: (value) => !Number.isNaN(Number(value)) },
  log: {
    expected: "a logger with debug, info, warn and error",
    isValid: hasMethods("debug", "info", "warn", "error"),
  },
  onProgress: callback,
  onNotice: callback,
  onStateLost: callback,
  serviceAccountIssuer: stringList("issuers"),
  serviceAccountKeyFile: stringList("files"),
  serviceAccountSigningKeyFile: file,
  serviceAccountJwksUri: { expected: "a URL", isValid: isNonEmptyString },
  apiAudiences: stringList("audiences"),
  config: file,
};

/** Throws a TypeError for the first invalid option. `excluded` lists the options that this call lacks. */
export function assertValidOptions(
  call: string,
  options: object,
  excluded: readonly (keyof ClusterOptions)[] = [],
): void {
  const rules =
    excluded.length === 0
      ? OPTIONS
      : Object.fromEntries(
          Object.entries(OPTIONS).filter(([name]) => !excluded.includes(name as keyof ClusterOptions)),
        );
  const [firstProblem] = findOptionProblems(options, rules, call);
  if (firstProblem) throw new TypeError(firstProblem.text);
}

/** Checks the options of `startCluster`, and returns them without those that are null. */
export function validateClusterOptions(options: ClusterOptions): ClusterOptions {
  assertValidOptions("startCluster", options);
  for (const name of unimplementedPlugins(options.admission?.enable ?? []))
    process.emitWarning(`admission.enable: mockube has no plugin ${name}, so it does nothing`);
  const nulls = Object.entries(options).filter(([, value]) => value === null);
  return nulls.length === 0 ? options : { ...options, ...Object.fromEntries(nulls.map(([name]) => [name, undefined])) };
}
