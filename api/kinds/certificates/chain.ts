/**
 * Verifies that a certificate authority issued a certificate. The errors are Go's. Source: crypto/x509
 * Certificate.Verify.
 */
import type { Certificate } from "./certificate.js";
import { verifySignature } from "./signature.js";

/** The extended key usage that a client's certificate must have. */
export const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
const ANY_PURPOSE = "2.5.29.37.0";
/** Limits signature checks, because a client's certificates can form arbitrarily many chains. */
const MAX_SIGNATURES = 100;

interface ChainVerifyOptions {
  readonly certificate: Certificate;
  /** Intermediate certificates that the client sent. */
  readonly intermediates: readonly Certificate[];
  readonly authorities: readonly Certificate[];
  /** The OID of the required extended key usage, such as CLIENT_AUTH. */
  readonly extendedKeyUsage: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** The chain from the certificate to the authority, or why there is none. */
type ChainVerifyResult = { readonly chain: readonly Certificate[] } | { readonly fault: string };

export function verifyChain({
  certificate,
  intermediates,
  authorities,
  extendedKeyUsage,
  now,
}: ChainVerifyOptions): ChainVerifyResult {
  const leafError = validateChainCertificate(certificate, [], now);
  if (leafError) return { fault: leafError };

  const search = new ChainSearch(intermediates, authorities, now);
  const isLeaf = (authority: Certificate): boolean => authority.raw.equals(certificate.raw);
  // A certificate that is itself a trusted authority is a complete chain.
  const chains = authorities.some(isLeaf) ? [[certificate]] : search.buildChains([certificate]);
  if (chains.length === 0)
    return {
      fault: search.isOverSignatureLimit
        ? SIGNATURE_LIMIT_MESSAGE
        : `x509: certificate signed by unknown authority${search.hint}`,
    };

  const allowsPurpose = ({ extendedKeyUsages }: Certificate): boolean =>
    extendedKeyUsages.length === 0 ||
    extendedKeyUsages.includes(extendedKeyUsage) ||
    extendedKeyUsages.includes(ANY_PURPOSE);
  const chain = chains.find((candidate) => candidate.every(allowsPurpose));
  return chain ? { chain } : { fault: "x509: certificate specifies an incompatible key usage" };
}

const SIGNATURE_LIMIT_MESSAGE = "x509: signature check attempts limit reached while verifying certificate chain";

/** Checks whether a certificate may extend the chain. Does not check its signature. Source: isValid. */
function validateChainCertificate(
  { unhandledExtensions, notBefore, notAfter, maxPathLength }: Certificate,
  chainSoFar: readonly Certificate[],
  now: number,
): string | undefined {
  if (unhandledExtensions.length > 0) return "x509: unhandled critical extension";
  const formatTime = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");
  const messagePrefix = "x509: certificate has expired or is not yet valid: current time";
  if (!(now >= notBefore)) return `${messagePrefix} ${formatTime(now)} is before ${formatTime(notBefore)}`;
  if (!(now <= notAfter)) return `${messagePrefix} ${formatTime(now)} is after ${formatTime(notAfter)}`;
  // The chain starts with the leaf, which does not count as an intermediate.
  return chainSoFar.length - 1 > maxPathLength ? "x509: too many intermediates for path length constraint" : undefined;
}

class ChainSearch {
  #signatures = 0;
  #firstError: string | undefined;

  constructor(
    private readonly intermediates: readonly Certificate[],
    private readonly authorities: readonly Certificate[],
    private readonly now: number,
  ) {}

  get isOverSignatureLimit(): boolean {
    return this.#signatures > MAX_SIGNATURES;
  }

  /**
   * A suffix for the "unknown authority" message, which quotes the first error that was found while building chains.
   */
  get hint(): string {
    return this.#firstError ? ` (possibly because of ${JSON.stringify(this.#firstError)})` : "";
  }

  /** Builds all chains that extend `chain` to a trusted CA. Source: buildChains. */
  buildChains(chain: readonly Certificate[]): (readonly Certificate[])[] {
    const findIssuers = (list: readonly Certificate[]) => list.filter((candidate) => this.#tryIssuer(candidate, chain));
    const completeChains = findIssuers(this.authorities).map((authority) => [...chain, authority]);
    const issuingIntermediates = findIssuers(this.intermediates.filter(({ isCA }) => isCA));
    const longerChains = issuingIntermediates.flatMap((intermediate) => this.buildChains([...chain, intermediate]));
    return [...completeChains, ...longerChains];
  }

  /** Whether `candidate` issued the chain's last certificate. Also counts the attempt, and records the first error. */
  #tryIssuer(candidate: Certificate, chain: readonly Certificate[]): boolean {
    const child = chain.at(-1) as Certificate;
    if (!candidate.subject.equals(child.issuer)) return false;
    this.#signatures++;
    if (this.isOverSignatureLimit || !candidate.key || chain.some((link) => hasSameSubjectAndKey(link, candidate)))
      return false;
    const error = checkSignatureFrom(child, candidate) ?? validateChainCertificate(candidate, chain, this.now);
    this.#firstError ??= error;
    return error === undefined;
  }
}

/**
 * Returns an error message unless the second certificate may sign certificates and has signed `child`. Source:
 * CheckSignatureFrom.
 */
function checkSignatureFrom(child: Certificate, { canSign, key }: Certificate): string | undefined {
  return canSign
    ? verifySignature(child, key, "no sha1")
    : "x509: invalid signature: parent certificate cannot sign this kind of certificate";
}

/** Whether two certificates have the same subject and key. A chain may not contain both. Source: alreadyInChain. */
const hasSameSubjectAndKey = (a: Certificate, b: Certificate): boolean =>
  a.subject.equals(b.subject) && a.key !== undefined && b.key !== undefined && a.key.equals(b.key);
