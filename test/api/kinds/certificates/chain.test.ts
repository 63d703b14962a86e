import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { type Certificate, readCertificate } from "../../../../api/kinds/certificates/certificate.js";
import { CLIENT_AUTH, verifyChain } from "../../../../api/kinds/certificates/chain.js";
import { TAGS } from "../../../../api/kinds/certificates/names.js";
import { context, element, sequence } from "../../../../api/kinds/certificates/write.js";
import type { KeyAndCert } from "../../../../server/auth/certificate.js";
import { type CertificateOptions, issueCa, issueCertificate, keyUsage } from "../../../support/pki.js";

const DAY = 86_400_000;
const NOW = Date.parse("2026-05-01T12:00:00Z");
const read = ({ cert }: KeyAndCert): Certificate => readCertificate(new X509Certificate(cert));
const terms = (more: CertificateOptions = {}): CertificateOptions => ({ from: NOW - DAY, until: NOW + DAY, ...more });
const root = issueCa("CN=root", terms({ until: NOW + 100 * DAY }));
const judge = (certificate: KeyAndCert, others: readonly KeyAndCert[] = [], roots = [root], now = NOW): string => {
  const verdict = verifyChain({
    certificate: read(certificate),
    intermediates: others.map(read),
    authorities: roots.map(read),
    extendedKeyUsage: CLIENT_AUTH,
    now,
  });
  return "fault" in verdict ? verdict.fault : `${verdict.chain.length} certificates`;
};

const UNKNOWN = "x509: certificate signed by unknown authority";
const EXPIRED = "x509: certificate has expired or is not yet valid: current time 2026-05-01T12:00:00Z is";
const USAGE = "x509: certificate specifies an incompatible key usage";
const NO_SIGNER = `${UNKNOWN} (possibly because of "x509: invalid signature: parent certificate cannot sign this kind of certificate")`;

describe("client certificate verification", () => {
  it.each<[string, CertificateOptions, string]>([
    ["accepts clientAuth", {}, "2 certificates"],
    ["accepts a certificate without extended key usage", { purposes: [] }, "2 certificates"],
    ["accepts anyExtendedKeyUsage", { purposes: ["any"] }, "2 certificates"],
    ["accepts serverAuth with clientAuth", { purposes: ["server", "client"] }, "2 certificates"],
    ["rejects serverAuth alone", { purposes: ["server"] }, USAGE],
    ["rejects an unrelated extended key usage", { purposes: ["other"] }, USAGE],
    ["accepts an Ed25519 key", { key: "ed25519" }, "2 certificates"],
    ["accepts an RSA key", { key: "rsa" }, "2 certificates"],
    [
      "rejects an expired certificate",
      { from: NOW - 3 * DAY, until: NOW - DAY },
      `${EXPIRED} after 2026-04-30T12:00:00Z`,
    ],
    ["rejects a certificate that is not yet valid", { from: NOW + DAY }, `${EXPIRED} before 2026-05-02T12:00:00Z`],
    [
      "rejects an unknown critical extension",
      { extensions: [{ type: "1.2.3", critical: true, value: Buffer.from([5, 0]) }] },
      "x509: unhandled critical extension",
    ],
    [
      "accepts an unknown non-critical extension",
      { extensions: [{ type: "1.2.3", value: Buffer.from([5, 0]) }] },
      "2 certificates",
    ],
    ["ignores the leaf's key usage", { extensions: [keyUsage(0x20)] }, "2 certificates"],
  ])("%s", (_, more, verdict) => {
    expect(judge(issueCertificate("CN=jane", terms(more), root))).toBe(verdict);
  });

  it("rejects an unknown CA, even with a trusted CA's name", () => {
    const other = issueCa("CN=other", terms());
    expect(judge(issueCertificate("CN=jane", terms(), other))).toBe(UNKNOWN);
    expect(judge(issueCertificate("CN=jane", terms(), other), [other])).toBe(UNKNOWN);
    expect(judge(issueCertificate("CN=jane", terms(), issueCa("CN=root", terms())))).toBe(
      `${UNKNOWN} (possibly because of "x509: ECDSA verification failure")`,
    );
    expect(judge(issueCertificate("CN=jane", terms()))).toBe(UNKNOWN);
  });

  it.each<[string, CertificateOptions, string]>([
    ["accepts an intermediate CA", {}, "3 certificates"],
    ["accepts an intermediate with path length 0", { authority: 0 }, "3 certificates"],
    ["rejects an intermediate that is not a CA", { authority: false }, UNKNOWN],
    ["rejects an intermediate without basic constraints", { authority: undefined }, UNKNOWN],
    ["rejects an intermediate without keyCertSign", { extensions: [keyUsage(0x80)] }, NO_SIGNER],
    ["accepts an intermediate with keyCertSign", { extensions: [keyUsage(0x04)] }, "3 certificates"],
    ["rejects a serverAuth-only intermediate", { purposes: ["server"] }, USAGE],
    [
      "rejects an expired intermediate",
      { until: NOW - 1000 },
      `${UNKNOWN} (possibly because of "${EXPIRED} after 2026-05-01T11:59:59Z")`,
    ],
  ])("%s", (_, more, verdict) => {
    const between = issueCa("CN=between", terms(more), root);
    expect(judge(issueCertificate("CN=jane", terms(), between), [between])).toBe(verdict);
    expect(judge(issueCertificate("CN=jane", terms(), between))).toBe(UNKNOWN);
  });

  it("enforces the path length constraint", () => {
    const first = issueCa("CN=first", terms({ authority: 0 }), root);
    const second = issueCa("CN=second", terms(), first);
    expect(judge(issueCertificate("CN=jane", terms(), second), [second, first])).toBe(
      `${UNKNOWN} (possibly because of "x509: too many intermediates for path length constraint")`,
    );
    const wide = issueCa("CN=first", terms({ authority: 1 }), root);
    const below = issueCa("CN=second", terms(), wide);
    expect(judge(issueCertificate("CN=jane", terms(), below), [wide, below])).toBe("4 certificates");
  });

  it("reads a path length that takes two bytes", () => {
    expect(read(issueCa("CN=deep", terms({ authority: 200 }))).maxPathLength).toBe(200);
  });

  it("accepts the root itself as a client, and rejects an expired root", () => {
    expect(judge(root)).toBe("1 certificates");
    const old = issueCa("CN=old", terms({ until: NOW - 1000 }));
    expect(judge(issueCertificate("CN=jane", terms(), old), [], [old])).toContain("is after 2026-05-01T11:59:59Z");
    expect(judge(issueCertificate("CN=jane", terms(), old), [], [root, old], NOW - 2000)).toBe("2 certificates");
  });

  it("stops at the signature check limit when CAs cross-sign in a loop", () => {
    const signers = Array.from({ length: 8 }, () => issueCa("CN=loop", terms()));
    const all = signers.flatMap((key) => signers.map((by) => issueCa("CN=loop", terms({ key }), by)));
    expect(judge(issueCertificate("CN=jane", terms(), signers[0]), all)).toBe(
      "x509: signature check attempts limit reached while verifying certificate chain",
    );
  });
});

describe("name constraints", () => {
  const FIELDS = { permitted: 0xa0, excluded: 0xa1 };
  it.each([
    ["permitted", "dns", "corp.test", "jo.CORP.test", "jo.mycorp.test"],
    ["permitted", "dns", ".corp.test", "jo.corp.test", "corp.test"],
    ["excluded", "dns", "corp.test", "other.test", "corp.test"],
    ["permitted", "email", "jo@corp.test", "jo@CORP.test", "al@corp.test"],
    ["permitted", "uri", "corp.test", "spiffe://corp.test:1/jo", "urn:corp.test"],
    ["permitted", "ip", "0a000000ff000000", "0a010203", "0b010203"],
  ] as const)("with %s %s %s, accepts %s and rejects %s", (field, form, subtree, good, bad) => {
    const names = (text: string) =>
      sequence([context(TAGS[form], Buffer.from(text, form === "ip" ? "hex" : "latin1"))]);
    const withExtension = (type: string, value: Buffer) => terms({ extensions: [{ type, critical: true, value }] });
    const top = issueCa("CN=top", withExtension("2.5.29.30", sequence([element(FIELDS[field], [names(subtree)])])));
    const middle = issueCa("CN=middle", terms(), top);
    const judgeName = (name: string) =>
      judge(issueCertificate("CN=jo", withExtension("2.5.29.17", names(name)), middle), [middle], [top]);
    expect(judgeName(good)).toBe("3 certificates");
    expect(judgeName(bad)).toContain("not authorized to sign for this name");
  });
});
