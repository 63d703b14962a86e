/** Selects the Secret values that a program may have stored with its data, or used to encrypt it. Pure. */

import { createHash } from "node:crypto";
import type { Pod } from "../../client/api.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { DATABASES } from "../../containers/databases/index.js";
import type { ConfigLookup } from "../../kubelet/pod/start-inputs.js";
import { environmentOf, listMountedSettings, type Setting } from "./settings.js";

export interface DataCredential {
  readonly secret: string;
  readonly key: string;
  /** Absent if the value is read from a file. */
  readonly variable?: string | undefined;
  readonly digest: string;
}

const MAX_CREDENTIALS = 32;
const STORED_NAME =
  /passw|passphrase|(^|[-_.])(pass|pwd?)$|(encryption|fernet|master|secret)[-_.]?key|(admin|root)[-_.]?token/i;
/** Redis and the servers that imitate it read their password at each start. */
const IN_MEMORY_NAMES = DATABASES.filter(({ isInMemory }) => isInMemory).map(({ product }) => product.toLowerCase());
const REDIS_LIKE = [...IN_MEMORY_NAMES, "keydb", "dragonfly"].join("|");
const REDIS_LIKE_IMAGE = new RegExp(`(^|/)(${REDIS_LIKE})[^/]*$`);
/** The other names are logins at outside services. */
const UNSTORED_NAME = new RegExp(`${REDIS_LIKE}|smtp|aws|s3`, "i");
/** The words for further outside services. An administrator's password is the program's own, even in a mail server. */
const OUTSIDE_SERVICE =
  /^(?!.*(admin|root))(.*[-_.])?(e?mail(er)?|imap|pop3|relay|proxy|oauth2?|oidc|(re|h)?captcha|mailgun|sendgrid|stripe)[-_.]?(host[-_.])?(pass|pw|secret)/i;
const ENCRYPTION_KEY = /(encryption|fernet)[-_.]?key/i;
/** Programs use such a key to encrypt their data, or only to sign sessions or to authorize requests. */
const AMBIGUOUS_KEY = /(master|secret)[-_.]?key/i;
const CERTIFICATE_KEY = /\.(crt|cert|pem|jks|p12|pfx)$|^(tls|ca)\.key$/;
/** A PEM block, or a hash in the format of crypt(3), LDAP or PostgreSQL, possibly after a user name. */
const CERTIFICATE_OR_HASH =
  /^\s*-----BEGIN |^([^:\s]+:)?(\$(\d[a-z]?|y|apr1|argon2\w*|scrypt|pbkdf2[\w-]*)\$|\{SSHA\d*\}|SCRAM-SHA-256\$)/;

/** Charts generate these values again for each upgrade, and the new values work as well as the old values. */
export const isCertificateOrHash = ({ text, source }: Pick<Setting, "text" | "source">): boolean =>
  CERTIFICATE_KEY.test(source?.key ?? "") || CERTIFICATE_OR_HASH.test(text);

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("base64url").slice(0, 16);

type CredentialName = Pick<DataCredential, "key" | "variable">;

export const isEncryptionKey = ({ key, variable }: CredentialName): boolean =>
  ENCRYPTION_KEY.test(`${key} ${variable}`);

/** Whether a credential may have encrypted data, and so also matters for data that another pod stores. */
export const isKey = (credential: CredentialName): boolean =>
  isEncryptionKey(credential) || AMBIGUOUS_KEY.test(`${credential.key} ${credential.variable}`);

/**
 * Whether a change has only removed the newline that `echo` adds, so that the old value is the mistake. Data that a key
 * has encrypted needs that key even so.
 */
export const isCorrection = (name: CredentialName, oldDigest: string, text: string | undefined): boolean =>
  text !== undefined && !isKey(name) && digestOf(`${text}\n`) === oldDigest;

/** A directory server stores its administrator's password, while other programs only log in with such a password. */
const isUnstored = (name: string, image: string): boolean =>
  UNSTORED_NAME.test(name) || OUTSIDE_SERVICE.test(name) || (/ldap/i.test(name) && !/(open|l)ldap[^/]*$/.test(image));

function toCredential(setting: Setting, image: string, variable?: string): DataCredential[] {
  const { text, source } = setting;
  if (source?.kind !== "Secret" || isCertificateOrHash(setting)) return [];
  const names = [source.key, variable ?? ""];
  if (!names.some((name) => STORED_NAME.test(name)) || names.some((name) => isUnstored(name, image))) return [];
  return [{ secret: source.name, key: source.key, variable, digest: digestOf(text) }];
}

/** `configOf` returns the Secrets as a container has read them. */
export const listCredentials = ({ spec }: Pod, configOf: (container: string) => ConfigLookup): DataCredential[] =>
  containersWithFields(spec)
    .filter(([{ image = "" }]) => !REDIS_LIKE_IMAGE.test(image))
    .flatMap(([container]) => {
      const { name, image = "" } = container;
      const find = configOf(name);
      return [
        ...[...environmentOf(container, "", find)].flatMap(([variable, setting]) =>
          toCredential(setting, image, variable),
        ),
        ...listMountedSettings(spec, container, find).flatMap((setting) => toCredential(setting, image)),
      ];
    })
    .slice(0, MAX_CREDENTIALS);
