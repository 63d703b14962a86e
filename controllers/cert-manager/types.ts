/** The fields of cert-manager.io/v1 that mockube reads, and what the controller needs from the cluster. */
import type { KeyObject } from "node:crypto";
import type { Certificate } from "../../api/kinds/certificates/certificate.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import type { ServedResources } from "../runtime/served-resources.js";

export const CERT_MANAGER_GROUP = "cert-manager.io";
export const ANNOTATION_PREFIX = `${CERT_MANAGER_GROUP}/`;
/** The kinds whose annotations can ask for Certificates, with their groups. */
export const SHIM_GROUPS: ReadonlyMap<string, string> = new Map([
  ["Ingress", "networking.k8s.io"],
  ["Gateway", "gateway.networking.k8s.io"],
]);

export interface CertManagerStatus {
  readonly conditions?: readonly Condition[];
  readonly notBefore?: string;
  readonly notAfter?: string;
  readonly renewalTime?: string;
  readonly revision?: number;
}

export interface CertManagerObject<Spec = unknown> extends ApiObject {
  readonly spec?: Spec;
  readonly status?: CertManagerStatus;
}

export type CertManagerIssuer = CertManagerObject<{
  readonly selfSigned?: object;
  readonly ca?: { readonly secretName?: string };
}>;

interface Keystore {
  readonly create?: boolean;
  readonly password?: string;
  readonly passwordSecretRef?: { readonly name?: string };
}

export interface CertificateSpec {
  readonly secretName?: string;
  readonly secretTemplate?: Pick<ApiObject["metadata"], "labels" | "annotations">;
  readonly issuerRef?: { readonly name?: string; readonly kind?: string; readonly group?: string };
  readonly commonName?: string;
  readonly subject?: {
    readonly countries?: readonly string[];
    readonly provinces?: readonly string[];
    readonly localities?: readonly string[];
    readonly streetAddresses?: readonly string[];
    readonly postalCodes?: readonly string[];
    readonly organizations?: readonly string[];
    readonly organizationalUnits?: readonly string[];
    readonly serialNumber?: string;
  };
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  readonly uris?: readonly string[];
  readonly emailAddresses?: readonly string[];
  readonly isCA?: boolean;
  readonly usages?: readonly string[];
  readonly duration?: string;
  readonly renewBefore?: string;
  readonly renewBeforePercentage?: number;
  readonly renewal?: { readonly policy?: string; readonly windows?: readonly unknown[] };
  readonly privateKey?: {
    readonly algorithm?: string;
    readonly size?: number;
    readonly encoding?: string;
    readonly rotationPolicy?: string;
  };
  readonly signatureAlgorithm?: string;
  readonly additionalOutputFormats?: readonly { readonly type: string }[];
  readonly keystores?: Readonly<Record<string, Keystore>>;
  readonly revisionHistoryLimit?: number;
  readonly literalSubject?: string;
  readonly otherNames?: readonly unknown[];
  readonly nameConstraints?: object;
}

export type ManagedCertificate = CertManagerObject<CertificateSpec>;

/** Why an object is not ready. It becomes the reason and message of the Ready condition. */
export class IssuanceProblem {
  constructor(
    readonly reason: string,
    readonly message: string,
  ) {}
}

export const notSimulated = (feature: string): IssuanceProblem =>
  new IssuanceProblem(
    "NotSimulated",
    `${feature} is not simulated by mockube; it needs the real cert-manager under mockube run`,
  );

/** What a certificate says about its holder. Names are in DER. */
export interface CertificateContents {
  readonly subject: Buffer;
  readonly alternativeNames: Buffer | undefined;
  readonly usages: readonly string[];
  readonly isCA: boolean;
  /** The digest of the signature, such as `sha384`. By default it follows from the signing key. */
  readonly digest: string | undefined;
}

export interface CertificateSigningInput extends CertificateContents {
  readonly privateKey: KeyObject;
  readonly notBefore: number;
  readonly notAfter: number;
  /** Undefined for a self-signed certificate. */
  readonly ca: { readonly certificate: Certificate; readonly privateKey: KeyObject } | undefined;
}

export interface CertManagerDeps {
  readonly served: ServedResources;
  /** The API server's CA, in PEM. */
  readonly caCert: string;
  /** Returns the certificate in DER. */
  sign(input: CertificateSigningInput): Buffer;
  /** The time by which TLS peers judge a certificate. */
  machineTime(): number;
  runsLocalProcess(podUid: string): boolean;
  isPlaceholderSecret(secret: Secret): boolean;
}
