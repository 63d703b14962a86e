import { randomBytes, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { ignoreMissing } from "../../host/files/missing.js";
import {
  type Certificates,
  generateCertificates,
  issueServerCertificate,
  renewAuthority,
} from "../../server/auth/ca.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { generateSigningKey } from "../../server/auth/serviceaccounts/keys.js";
import type { ServerNames } from "../identity/certificate-names.js";
import { writeFileAtomic } from "./atomic-write.js";

/**
 * A cluster's certificates, admin token and signing key. They are kept in the state folder, so that a kubeconfig stays
 * valid after a restart.
 */
export interface Credentials {
  readonly certificates: Certificates;
  /** The admin's bearer token. */
  readonly token: string;
  /** The key that signs service account tokens, in PEM. It is generated on load if an older state folder lacks it. */
  readonly serviceAccountKey: string;
}

const FILE = "credentials.json";
/** A certificate that expires sooner than this is renewed. */
const RENEW_BEFORE_MS = 60 * 24 * 3600_000;

interface LoadedCredentials {
  readonly credentials: Credentials;
  /**
   * Resolves when the credentials are on disk. Startup may continue meanwhile, but must not give them to clients yet.
   */
  readonly whenSaved: Promise<void>;
}

/**
 * Loads the credentials from a state folder, or generates and saves new ones. Without a folder, they are kept only in
 * memory. Throws if the file is damaged.
 *
 * The admin token and the CA's key never change. The CA and server certificates are renewed if they expire soon or are
 * not yet valid. The server certificate is also reissued if the CA was renewed or a required name is missing.
 */
export async function loadCredentials(
  folder: string | undefined,
  server: ServerNames,
  now: number,
): Promise<LoadedCredentials> {
  const file = folder === undefined ? undefined : path.join(folder, FILE);
  const stored = file === undefined ? undefined : await readCredentialsFile(file);
  const credentials = stored ? renewCertificates(stored, server, now) : generateCredentials(server, now);

  // `renewCertificates` returns the same object if nothing had to be renewed.
  const isFileUpToDate = credentials === stored?.credentials && !stored.needsMigration;
  const whenSaved = folder === undefined || isFileUpToDate ? Promise.resolve() : saveCredentials(folder, credentials);
  // Avoid an unhandled rejection. The caller still gets the error when it awaits `whenSaved`.
  whenSaved.catch(() => {});
  return { credentials, whenSaved };
}

export const saveCredentials = (folder: string, credentials: Credentials): Promise<void> =>
  writeFileAtomic(path.join(folder, FILE), JSON.stringify(credentials));

/**
 * Builds credentials for a cluster without its own CA, from the server certificate that the user supplied. These
 * credentials are not saved to disk.
 */
export const credentialsFromCertificate = (certificate: KeyAndCert): LoadedCredentials => ({
  credentials: { certificates: { ca: certificate, server: certificate }, token: newToken(), serviceAccountKey: "" },
  whenSaved: Promise.resolve(),
});

/** Reads the CA certificate and admin token from a state folder. Returns undefined before the cluster's first start. */
export async function readAdminCredentials(folder: string): Promise<{ ca: string; token: string } | undefined> {
  const { credentials } = (await readCredentialsFile(path.join(folder, FILE))) ?? {};
  return credentials && { ca: credentials.certificates.ca.cert, token: credentials.token };
}

const newToken = (): string => randomBytes(24).toString("base64url");

function generateCredentials({ dnsNames, addresses }: ServerNames, now: number): Credentials {
  return {
    certificates: generateCertificates(dnsNames, addresses, now),
    token: newToken(),
    serviceAccountKey: generateSigningKey(),
  };
}

interface CredentialsFile {
  readonly credentials: Credentials;
  /** An earlier version wrote the file, so a field had to be added. */
  readonly needsMigration: boolean;
  readonly ca: X509Certificate;
  readonly server: X509Certificate;
}

async function readCredentialsFile(file: string): Promise<CredentialsFile | undefined> {
  const text = (await readFile(file, "utf8").catch(ignoreMissing)) ?? "";
  // A power failure can leave the file empty or filled with zeros. Treat such a file as missing.
  if (/^[\s\0]*$/.test(text)) return undefined;

  try {
    const stored = JSON.parse(text) as Partial<Credentials> & Omit<Credentials, "serviceAccountKey">;
    const { certificates, token, serviceAccountKey = generateSigningKey() } = stored;
    const { ca, server } = certificates;
    if ([token, ca.key, server.key, serviceAccountKey].some((field) => typeof field !== "string"))
      throw new Error("a field is missing");
    const credentials = { certificates, token, serviceAccountKey };
    return {
      credentials,
      needsMigration: stored.serviceAccountKey === undefined,
      ca: new X509Certificate(ca.cert),
      server: new X509Certificate(server.cert),
    };
  } catch (error) {
    throw new Error(
      `${file} is damaged (${(error as Error).message}). Restore it from a backup, or delete it: the cluster keeps its data but gets a new certificate authority and token, so copies of its kubeconfig stop working`,
    );
  }
}

/** Renews the certificates that expire soon or lack a required name. */
function renewCertificates(
  { credentials, ca, server }: CredentialsFile,
  required: ServerNames,
  now: number,
): Credentials {
  const { certificates } = credentials;
  const isCaValid = isValidLongEnough(ca, now);
  if (isCaValid && isValidLongEnough(server, now) && coversNames(server, required)) return credentials;

  const authority = isCaValid ? certificates.ca : renewAuthority(certificates.ca, now);
  return {
    ...credentials,
    certificates: {
      ca: authority,
      server: issueServerCertificate(authority, required.dnsNames, required.addresses, now),
    },
  };
}

const isValidLongEnough = ({ validFrom, validTo }: X509Certificate, now: number): boolean =>
  Date.parse(validFrom) <= now && Date.parse(validTo) > now + RENEW_BEFORE_MS;

function coversNames(certificate: X509Certificate, { dnsNames, addresses }: ServerNames): boolean {
  const altNames = new Set(certificate.subjectAltName?.split(", "));
  return (
    dnsNames.every((name) => altNames.has(`DNS:${name}`)) &&
    addresses.every((address) => certificate.checkIP(address) !== undefined)
  );
}
