import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { type Certificate, readCertificate } from "../../../../api/kinds/certificates/certificate.js";
import { CLIENT_AUTH, verifyChain } from "../../../../api/kinds/certificates/chain.js";
import type { KeyAndCert } from "../../../../server/auth/ca.js";
import { authority, issue, keyUsage, type Terms } from "../../../support/pki.js";

const DAY = 86_400_000;
const NOW = Date.parse("2026-05-01T12:00:00Z");
const read = ({ cert }: KeyAndCert): Certificate => readCertificate(new X509Certificate(cert));
const terms = (more: Terms = {}): Terms => ({ from: NOW - DAY, until: NOW + DAY, ...more });
const root = authority("CN=root", terms({ until: NOW + 100 * DAY }));
const judge = (certificate: KeyAndCert, others: readonly KeyAndCert[] = [], roots = [root], now = NOW): string => {
  const verdict = verifyChain({
    certificate: read(certificate),
    others: others.map(read),
    authorities: roots.map(read),
    purpose: CLIENT_AUTH,
    now,
  });
  return "fault" in verdict ? verdict.fault : `${verdict.chain.length} certificates`;
};

const UNKNOWN = "x509: certificate signed by unknown authority";
const EXPIRED = "x509: certificate has expired or is not yet valid: current time 2026-05-01T12:00:00Z is";
const USAGE = "x509: certificate specifies an incompatible key usage";
const NO_SIGNER = `${UNKNOWN} (possibly because of "x509: invalid signature: parent certificate cannot sign this kind of certificate")`;

describe("certificates of clients", () => {
  it.each<[string, Terms, string]>([
    ["for clients", {}, "2 certificates"],
    ["for anything", { purposes: [] }, "2 certificates"],
    ["for any purpose, by name", { purposes: ["any"] }, "2 certificates"],
    ["for clients and servers", { purposes: ["server", "client"] }, "2 certificates"],
    ["for servers", { purposes: ["server"] }, USAGE],
    ["for something else", { purposes: ["other"] }, USAGE],
    ["with an Ed25519 key", { key: "ed25519" }, "2 certificates"],
    ["with an RSA key", { key: "rsa" }, "2 certificates"],
    ["of yesterday", { from: NOW - 3 * DAY, until: NOW - DAY }, `${EXPIRED} after 2026-04-30T12:00:00Z`],
    ["of tomorrow", { from: NOW + DAY }, `${EXPIRED} before 2026-05-02T12:00:00Z`],
    [
      "with something critical that nobody knows",
      { extensions: [{ type: "1.2.3", critical: true, value: Buffer.from([5, 0]) }] },
      "x509: unhandled critical extension",
    ],
    [
      "with something else that nobody knows",
      { extensions: [{ type: "1.2.3", value: Buffer.from([5, 0]) }] },
      "2 certificates",
    ],
    ["whose key is for encryption only", { extensions: [keyUsage(0x20)] }, "2 certificates"],
  ])("one %s", (_, more, verdict) => {
    expect(judge(issue("CN=jane", terms(more), root))).toBe(verdict);
  });

  it("one of somebody else, also where that has the same name", () => {
    const other = authority("CN=other", terms());
    expect(judge(issue("CN=jane", terms(), other))).toBe(UNKNOWN);
    expect(judge(issue("CN=jane", terms(), other), [other])).toBe(UNKNOWN);
    expect(judge(issue("CN=jane", terms(), authority("CN=root", terms())))).toBe(
      `${UNKNOWN} (possibly because of "x509: ECDSA verification failure")`,
    );
    expect(judge(issue("CN=jane", terms()))).toBe(UNKNOWN);
  });

  it.each<[string, Terms, string]>([
    ["one", {}, "3 certificates"],
    ["one that may have none below it", { authority: 0 }, "3 certificates"],
    ["one that is no authority", { authority: false }, UNKNOWN],
    ["one that does not say what it is", { authority: undefined }, UNKNOWN],
    ["one whose key may not sign", { extensions: [keyUsage(0x80)] }, NO_SIGNER],
    ["one whose key may sign", { extensions: [keyUsage(0x04)] }, "3 certificates"],
    ["one for servers", { purposes: ["server"] }, USAGE],
    [
      "one that has expired",
      { until: NOW - 1000 },
      `${UNKNOWN} (possibly because of "${EXPIRED} after 2026-05-01T11:59:59Z")`,
    ],
  ])("an authority in between: %s", (_, more, verdict) => {
    const between = authority("CN=between", terms(more), root);
    expect(judge(issue("CN=jane", terms(), between), [between])).toBe(verdict);
    expect(judge(issue("CN=jane", terms(), between))).toBe(UNKNOWN);
  });

  it("a limit on how many stand in between", () => {
    const first = authority("CN=first", terms({ authority: 0 }), root);
    const second = authority("CN=second", terms(), first);
    expect(judge(issue("CN=jane", terms(), second), [second, first])).toBe(
      `${UNKNOWN} (possibly because of "x509: too many intermediates for path length constraint")`,
    );
    const wide = authority("CN=first", terms({ authority: 1 }), root);
    const below = authority("CN=second", terms(), wide);
    expect(judge(issue("CN=jane", terms(), below), [wide, below])).toBe("4 certificates");
  });

  it("an authority is a client, too; one that has expired is no end", () => {
    expect(judge(root)).toBe("1 certificates");
    const old = authority("CN=old", terms({ until: NOW - 1000 }));
    expect(judge(issue("CN=jane", terms(), old), [], [old])).toContain("is after 2026-05-01T11:59:59Z");
    expect(judge(issue("CN=jane", terms(), old), [], [root, old], NOW - 2000)).toBe("2 certificates");
  });

  it("authorities that sign each other lead nowhere, and not for long", () => {
    const signers = Array.from({ length: 8 }, () => authority("CN=loop", terms()));
    const all = signers.flatMap((key) => signers.map((by) => authority("CN=loop", terms({ key }), by)));
    expect(judge(issue("CN=jane", terms(), signers[0]), all)).toBe(
      "x509: signature check attempts limit reached while verifying certificate chain",
    );
  });
});
