/**
 * Checks options that the compiler has not checked, such as those of a caller in JavaScript. The message for a wrong option says what is allowed. It is an
 * error if the option never did what the caller wanted, such as an unknown clock or the misspelt `clok`. It is a warning if programs that use a released
 * version run with it.
 */
import { PODS_MODES } from "../dns/plugins/kubernetes/answer.js";
import type { PodSecuritySettings } from "../kinds/podsecurity/settings.js";
import { MODES } from "../kinds/podsecurity/standards.js";
import { didYouMean } from "../kinds/nearest.js";
import { findRelease, KUBERNETES_VERSIONS } from "../kinds/releases/index.js";
import { FORMATS } from "../server/audit/event.js";
import { PLUGINS, withoutEffect } from "../server/pipeline/admission/switches.js";
import type { AuditSettings } from "./audit.js";
import { poolProblems } from "./nodepools.js";
import { AUTHORIZATION_MODES, type ClusterOptions, type DnsSettings, ENVIRONMENTS, IMAGES, PACES, WEBHOOKS_MODES } from "./options.js";
import type { RecordedSettings } from "./recorded.js";
import {
  findingsIn,
  flag,
  has,
  isList,
  isNone,
  isObject,
  isPort,
  isText,
  isWhole,
  oneOf,
  joinWithOr,
  port,
  quoted,
  type OptionRule,
  type OptionTest,
  text,
  texts,
  within,
} from "./rules.js";

/**
 * Values that mean "no" in JavaScript, as in `clock: isSlow && "skipping"`. Programs that use a released version run with them. Other invalid values never had
 * the effect that the caller wanted.
 */
const nothing: OptionTest = (value) => !value;
const any: OptionTest = () => true;
const file: OptionRule = { is: "the path of a file", fits: isText };

const DNS: Readonly<Record<keyof DnsSettings, OptionRule>> = {
  corefile: { ...text, is: "the text of a Corefile" },
  pods: oneOf(PODS_MODES, nothing),
  upstream: { is: "addresses of name servers", fits: isText },
  print: { is: "a function", fits: (value) => typeof value === "function", ran: nothing },
  extra: {
    is: `ports by mode: ${joinWithOr(PODS_MODES)}`,
    fits: (value) => isObject(value) && Object.entries(value as object).every(([mode, at]) => PODS_MODES.includes(mode as "insecure") && isPort(at)),
    ran: nothing,
  },
  grpc: within({ port, plaintext: { ...flag, ran: any } }),
};
const RECORDED: Readonly<Record<keyof RecordedSettings, OptionRule>> = {
  keep: { is: "a whole number", fits: isWhole },
  objects: flag,
  controllers: flag,
  calls: flag,
};
/** The admission plugin checks the texts. */
const POD_SECURITY: Readonly<Record<keyof PodSecuritySettings, OptionRule>> = {
  defaults: within(Object.fromEntries(MODES.flatMap((mode) => [mode, `${mode}-version`]).map((name) => [name, text]))),
  exemptions: within({ usernames: texts("users"), namespaces: texts("namespaces"), runtimeClasses: texts("runtime classes") }),
};

const AUDIT: Readonly<Record<keyof AuditSettings, OptionRule>> = {
  onEvent: { is: "a function", fits: (value) => typeof value === "function" },
  lines: {
    is: `an object: { write, format: ${joinWithOr(quoted(Object.keys(FORMATS)))} }`,
    fits: (value) => has("write")(value) && Object.hasOwn(FORMATS, (value as AuditSettings["lines"])?.format ?? "json"),
  },
  policy: { is: "the text of a policy, or its content", fits: (value) => isText(value) || isObject(value) },
};
const unknownPlugins = (value: unknown): string[] => (isList(value) ? (value as string[]).filter((name) => !PLUGINS.includes(name)) : []);
const plugins: OptionRule = {
  is: "a list of kube-apiserver's admission plugins",
  fits: (value) => isList(value) && unknownPlugins(value).length === 0,
  hint: (value) =>
    unknownPlugins(value)
      .slice(0, 1)
      .map((name) => didYouMean(name, PLUGINS).replace(/^ /, ". "))
      .join(""),
};
const isTokenOfUser = (entry: unknown): boolean => Array.isArray(entry) && isText(entry[0]) && isObject(entry[1]) && typeof entry[1].name === "string";
/** Values that callers use for `true`. */
const YES: readonly unknown[] = [1, "1", "true", "yes", "on", "all"];

/** The type requires a rule for each option. */
const OPTIONS: Readonly<Record<keyof ClusterOptions, OptionRule>> = {
  state: { is: "the path of a folder", fits: (value) => typeof value === "string" },
  fsync: flag,
  host: { is: "an address or the name of a host", fits: isText, ran: (value) => value === "", asNone: true },
  san: texts("names and addresses"),
  port,
  dnsPort: { is: `${port.is}, or false`, fits: (value) => value === false || isPort(value), ran: nothing },
  control: within({ port }),
  etcd: within({ port }),
  fromSnapshot: file,
  publishNodePorts: { is: "true, false or a function that hears warnings", fits: (value) => typeof value === "boolean" || typeof value === "function" },
  dns: { ...within(DNS), ran: nothing },
  kubernetesVersion: { is: joinWithOr(quoted(KUBERNETES_VERSIONS)), fits: (value) => typeof value === "string" && findRelease(value) !== undefined },
  environment: oneOf(ENVIRONMENTS),
  nodes: { is: "a whole number up to 50000", fits: (value) => isWhole(value) && Number(value) <= 50_000, ran: nothing },
  nodePools: {
    is: "a list of node pools",
    fits: (value) => poolProblems(value).length === 0,
    hint: (value) => `. ${poolProblems(value)[0]}`,
  },
  pace: oneOf(PACES, nothing),
  images: oneOf(IMAGES),
  programs: {
    is: "an object of programs by the names of images: functions, or objects with a function `fetch`",
    fits: (value) => isObject(value) && Object.values(value as object).every((one) => typeof one === "function" || (isObject(one) && has("fetch")(one))),
  },
  maxPods: { is: "a whole number", fits: isWhole },
  programMemory: { is: "a number of bytes", fits: isWhole },
  shortestStopMs: { is: "a number of milliseconds", fits: (value) => Number(value) >= 0, ran: nothing },
  from: { is: "the path of a file or folder", fits: isText },
  kubeconfig: { ...file, ran: (value) => !value, asNone: true },
  controllers: {
    is: "true, false or a list of controllers",
    fits: (value) => typeof value === "boolean" || isList(value),
    ran: (value) => !value || YES.includes(value),
    asNone: true,
  },
  tokens: {
    is: 'a Map of users by their tokens: new Map([["secret", { name: "jane", groups: [] }]])',
    fits: (value) => isObject(value) && Symbol.iterator in (value as object) && [...(value as Iterable<unknown>)].every(isTokenOfUser),
  },
  serviceClusterIPRange: { is: "an IPv4 network such as 10.96.0.0/16", fits: isText },
  admission: within({ enable: plugins, disable: plugins, podSecurity: within(POD_SECURITY) }),
  certificate: within({ cert: { is: "PEM text", fits: isText }, key: { is: "PEM text", fits: isText } }),
  flags: { is: "an object of flags and their values", fits: isObject },
  clientCaFile: file,
  authorization: oneOf(AUTHORIZATION_MODES, nothing),
  publishIngress: within({ port, tlsPort: port }),
  services: { is: 'addresses by Service: { "webhook.default": "127.0.0.1:9443" }', fits: isObject },
  webhooks: oneOf(WEBHOOKS_MODES),
  outside: flag,
  clock: {
    is: `${quoted(["real", "manual", "skipping"]).join(", ")} or a clock`,
    fits: (value) => ["real", "manual", "skipping"].includes(value as string) || has("now", "setTimeout", "clearTimeout")(value),
    ran: nothing,
  },
  audit: within(AUDIT),
  requests: { ...within(RECORDED), is: `${within(RECORDED).is}, true or false`, fits: (value) => typeof value === "boolean" || isObject(value) },
  page: { is: "a function", fits: (value) => typeof value === "function" },
  seed: { is: "a number", fits: (value) => !Number.isNaN(Number(value)), ran: any },
  log: { is: "a log with debug, info, warn and error", fits: has("debug", "info", "warn", "error"), ran: isObject },
  onProgress: { is: "a function", fits: (value) => typeof value === "function" },
  onNotice: { is: "a function", fits: (value) => typeof value === "function" },
  serviceAccountIssuer: texts("issuers"),
  serviceAccountKeyFile: texts("files"),
  serviceAccountSigningKeyFile: file,
  serviceAccountJwksUri: { is: "a URL", fits: isText },
  apiAudiences: texts("audiences"),
};

/** Places where the first release ignored unknown options: at the top level, and in options that were objects then. */
const passedOver = (path: string): boolean => !path.includes(".") || /^(dns|audit)\./.test(path);

/** Checks the options of `startCluster`. Throws a TypeError for an invalid option. */
export function checkedOptions(options: ClusterOptions): ClusterOptions {
  for (const { text, path, isForeign, ran } of findingsIn(options, OPTIONS, "startCluster")) {
    if (!ran && !(isForeign && passedOver(path))) throw new TypeError(text);
    process.emitWarning(text);
  }
  for (const name of withoutEffect(options.admission?.enable ?? [])) process.emitWarning(`admission.enable: mockube has no plugin ${name}, so it does nothing`);
  const none = Object.entries(options).filter(([name, value]) => {
    const { asNone = false, fits = any } = OPTIONS[name as keyof ClusterOptions] ?? {};
    return value !== undefined && (isNone(name, value) || (asNone && !fits(value)));
  });
  return none.length === 0 ? options : { ...options, ...Object.fromEntries(none.map(([name]) => [name, undefined])) };
}

/** Checks the options of a call that the first release did not have, so every mistake is an error. `without`: options that the call does not accept. */
export function checkOptionsOf(call: string, options: object, without: readonly (keyof ClusterOptions)[] = []): void {
  const rules = Object.fromEntries(Object.entries(OPTIONS).filter(([name]) => !without.includes(name as keyof ClusterOptions)));
  for (const { text } of findingsIn(options, rules, call)) throw new TypeError(text);
}
