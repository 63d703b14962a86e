/** Says how a value of a Secret has changed, so that the record needs no value. Pure. */
import { isCertificateOrHash } from "../../diagnosis/containers/credentials.js";
import type { SecretChange } from "./record.js";

type SecretValues = ReadonlyMap<string, string>;

export interface SecretHistory {
  /** From `helm template`. */
  readonly rendered: SecretValues;
  /** From the installation of the same chart. */
  readonly before: SecretValues;
  /** From its upgrade to a raised version. */
  readonly after: SecretValues;
}

/** Takes a live Secret or a definition, which the API server has accepted. */
export function decodeSecret(secret: object): SecretValues {
  const { data, stringData }: Record<string, unknown> = { ...secret };
  const values = new Map<string, string>();
  for (const [key, value] of Object.entries(data ?? {})) values.set(key, Buffer.from(`${value}`, "base64").toString());
  for (const [key, value] of Object.entries(stringData ?? {})) values.set(key, String(value));
  return values;
}

const CERTIFICATE_START = "-----BEGIN CERTIFICATE";
const PRIVATE_KEY = /^\s*-----BEGIN [A-Z ]*PRIVATE KEY/;
/** What a configuration file can embed: a PEM block, the same in base64, a hash of crypt(3), and the time of the rendering. */
const RENEWABLE_PARTS = [
  /-----BEGIN [A-Z ]+-----[^-]*/g,
  /LS0tLS1CRUdJT[\w+/=]*/g,
  /\$(\d[a-z]?|apr1)\$[\w$./]{20,}/g,
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?/g,
];

const withoutRenewableParts = (text: string): string =>
  RENEWABLE_PARTS.reduce((rest, pattern) => rest.replace(pattern, ""), text);

export function classifySecretValue(key: string, { rendered, before, after }: SecretHistory): SecretChange {
  if (rendered.get(key) === before.get(key)) return "derived";
  const [old = "", text = ""] = [before.get(key), after.get(key)];
  // A key without a certificate signs or encrypts something that outlasts the upgrade.
  const hasCertificate = after.values().some((value) => value.includes(CERTIFICATE_START));
  if (PRIVATE_KEY.test(text) && !hasCertificate) return "generated";
  if (isCertificateOrHash({ text, source: { kind: "Secret", name: "", key } })) return "renewed";
  const [stableRendered, stableOld, stableText] = [rendered.get(key) ?? "", old, text].map(withoutRenewableParts);
  return stableOld === stableText || stableOld === stableRendered ? "renewed" : "generated";
}
