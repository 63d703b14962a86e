/** Users who log in with a certificate from the cluster's own certificate authority. */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { subjectOf } from "../../api/kinds/certificates/subject.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { issueCertificate } from "../../server/auth/sign.js";
import { isNonEmptyString, type OptionRule, stringList, validateCallOptions } from "../arguments/rules.js";

/** The options of `cluster.user`. */
export interface UserOptions {
  /** The user name. */
  readonly name: string;
  /** The groups that the user belongs to. */
  readonly groups?: readonly string[];
  /** How long the certificate is valid, on the cluster's clock. Default: one year. */
  readonly seconds?: number;
}

/** A user's identity, client certificate and key. */
export interface UserCredential extends KeyAndCert {
  /** The user name. */
  readonly name: string;
  /** The groups that the user belongs to. */
  readonly groups: readonly string[];
  /** When the certificate expires, in RFC 3339 format. */
  readonly expires: string;
}

const OPTIONS: Readonly<Record<keyof UserOptions, OptionRule>> = {
  name: { expected: "the name of the user", isValid: isNonEmptyString },
  groups: stringList("groups"),
  seconds: {
    expected: "a number of seconds",
    isValid: (value) => (typeof value === "number" || isNonEmptyString(value)) && Number.isFinite(Number(value)),
  },
};

/** Throws a TypeError if an option is unknown or invalid, or if the name is missing. */
export function validateUserOptions(options: UserOptions): UserOptions {
  validateCallOptions("user", options ?? {}, OPTIONS);
  if (options?.name === undefined) throw new TypeError('user: a name is required, as in user({ name: "jane" })');
  return options;
}

const YEAR_SECONDS = 365 * 24 * 3600;
const COMMON_NAME_OID = "2.5.4.3";
const ORGANIZATION_OID = "2.5.4.10";

/**
 * Creates a key and a certificate. `now` is in milliseconds since the epoch. Source of the usages:
 * cmd/kubeadm/app/phases/kubeconfig newClientCertConfigFromKubeConfigSpec.
 */
export function issueClientCertificate(
  ca: KeyAndCert,
  { name, groups = [], seconds = YEAR_SECONDS }: UserOptions,
  now: number,
): UserCredential {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subjectAttributes = new Map([
    [COMMON_NAME_OID, [name]],
    [ORGANIZATION_OID, [...new Set(groups)]],
  ]);
  const cert = issueCertificate(
    ca,
    { subject: subjectOf(subjectAttributes), key: publicKey },
    { usages: ["digital signature", "key encipherment", "client auth"], durationSeconds: seconds, now },
  );
  const key = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  return {
    name,
    groups: subjectAttributes.get(ORGANIZATION_OID) ?? [],
    expires: new Date(new X509Certificate(cert).validTo).toISOString(),
    cert,
    key,
  };
}
