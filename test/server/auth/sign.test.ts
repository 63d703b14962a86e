import { X509Certificate } from "node:crypto";
import { beforeAll, describe, expect, it } from "vitest";
import { parseCertificateRequest } from "../../../api/kinds/certificates/request.js";
import { context, element, oid, sequence, set } from "../../../api/kinds/certificates/write.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { type Certificates, generateCertificates } from "../../../server/auth/ca.js";
import { signRequest } from "../../../server/auth/sign.js";
import {
  attribute,
  requestFor,
  STRING_TYPES,
  type StringType,
  stringValue,
} from "../../api/kinds/certificates/build.js";
import { EC, ED25519, pem, SERVING } from "../../api/kinds/certificates/samples.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const YEAR = 365 * 24 * 3600;
const at = (ms: number): number => (NOW + ms) / 1000;

describe("CSR signing with the cluster CA", () => {
  let all: Certificates;
  beforeAll(async () => {
    all = await generateCertificates(["localhost"], ["127.0.0.1"], NOW);
  });
  const signed = async (request: string, usages: string[], seconds: number) =>
    new X509Certificate(
      Buffer.from(await signRequest(all.ca, request, { usages, durationSeconds: seconds, now: NOW }), "base64"),
    );
  const seconds = (time: string): number => Date.parse(time) / 1000;

  it("issues a certificate with the requested subject, SANs and usages", async () => {
    const certificate = await signed(pem(SERVING), ["digital signature", "server auth"], 3600);
    const ca = new X509Certificate(all.ca.cert);
    expect(certificate.verify(ca.publicKey) && certificate.checkIssued(ca)).toBe(true);
    expect(certificate.subject).toBe("O=system:nodes\nCN=system:node:n1");
    expect(certificate.subjectAltName).toBe("DNS:n1, IP Address:10.0.0.1");
    expect([certificate.ca, certificate.keyUsage]).toEqual([false, ["1.3.6.1.5.5.7.3.1"]]);
  });

  it("uses the first PEM block and ignores surrounding text", async () => {
    const text = Buffer.from(pem(EC, undefined, "A: b\n\n"), "base64").toString();
    const certificate = await signed(
      Buffer.from(`to sign:\n${text}thank you`).toString("base64"),
      ["client auth"],
      3600,
    );
    expect(certificate.subject).toBe("O=one + O=two\nCN=me");
  });

  it.each([
    ["short", 3600, 3600_000],
    ["long", YEAR, YEAR * 1000 - 300_000],
  ])("backdates a %s-lived certificate by five minutes", async (_what, length, end) => {
    const certificate = await signed(pem(EC), ["client auth"], length);
    expect([seconds(certificate.validFrom), seconds(certificate.validTo)]).toEqual([at(-300_000), at(end)]);
  });

  it("signs Ed25519 keys, and caps validity at the CA's expiry", async () => {
    const certificate = await signed(pem(ED25519), ["any"], 100 * YEAR);
    expect(certificate.publicKey.asymmetricKeyType).toBe("ed25519");
    expect(certificate.validTo).toBe(new X509Certificate(all.ca.cert).validTo);
    const late = signRequest(all.ca, pem(EC), { usages: ["any"], durationSeconds: 600, now: NOW + 11 * YEAR * 1000 });
    await expect(late).rejects.toThrow("the signer has expired");
  });
});

describe("signed certificate contents", () => {
  const random = seededRandom(9);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
  const TEXTS = ["system:masters", "system:nodes", "1 2", "é", "a@b", "한글", "x".repeat(200), ""];
  const O = "2.5.4.10";
  const CN = "2.5.4.3";
  /** Attribute types that Go parses; it drops the others. */
  const KNOWN = new Set([O, CN, "2.5.4.11"]);
  const fits = (type: StringType, text: string): boolean =>
    /^[1 2]*$/.test(text) ||
    (type !== "NumericString" && /^[a-z:]*$/.test(text)) ||
    type === "UTF8String" ||
    (type === "BMPString" && text !== "");

  /** A random subject, and the values of each attribute type that Go would parse from it. */
  function anySubject() {
    const seen = new Map<string, string[]>();
    const randomAttribute = (): Buffer => {
      const [kind, type, text] = [
        pick([O, O, O, CN, "2.5.4.11", "1.2.3", "2.5.4.100"]),
        pick(Object.keys(STRING_TYPES) as StringType[]),
        pick(TEXTS),
      ];
      const written = fits(type, text) ? text : "1";
      if (STRING_TYPES[type][2] && KNOWN.has(kind)) seen.set(kind, [...(seen.get(kind) ?? []), written]);
      return attribute(kind, stringValue(type, written));
    };
    // one attribute per RDN, because DER sorts the members of a set
    return { rdns: Array.from({ length: Math.floor(random() * 5) }, () => [randomAttribute()]), seen };
  }

  it("keeps the validated subject for 100 random subjects of all ASN.1 string types", async () => {
    const { ca } = await generateCertificates([], [], NOW);
    for (let i = 0; i < 100; i++) {
      const { rdns, seen } = anySubject();
      const request = requestFor(rdns);
      const { subject } = parseCertificateRequest(request);
      expect([subject.organization, subject.commonName]).toEqual([seen.get(O) ?? [], seen.get(CN)?.at(-1) ?? ""]);
      const certificate = new X509Certificate(
        Buffer.from(
          await signRequest(ca, request, { usages: ["client auth"], durationSeconds: 600, now: NOW }),
          "base64",
        ),
      );
      const { subject: signed } = certificate.toLegacyObject();
      const list = (value: unknown): unknown[] => (value === undefined ? [] : [value].flat());
      const wanted = {
        O: [...subject.organization].sort(),
        OU: [...subject.organizationalUnit].sort(),
        CN: subject.commonName ? [subject.commonName] : [],
      };
      const found = { O: list(signed?.O).sort(), OU: list(signed?.OU).sort(), CN: list(signed?.CN) };
      expect(found).toEqual(wanted);
      expect(Object.keys(signed ?? {}).filter((key) => !["O", "OU", "CN"].includes(key))).toEqual([]);
    }
  });

  it("copies SANs but no other requested extension", async () => {
    const { ca } = await generateCertificates([], [], NOW);
    const mapped = Buffer.from("00000000000000000000ffff0a000001", "hex");
    const names = [
      context(7, mapped),
      context(6, Buffer.from("HTTP://a/b")),
      context(2, Buffer.from("n1")),
      context(0, Buffer.from("x")),
      context(1, Buffer.from("a@b")),
    ];
    const extension = (type: string, value: Buffer): Buffer => sequence([oid(type), element(4, [value])]);
    const isAuthority = sequence([element(1, [Buffer.from([0xff])])]);
    const asked = sequence([
      oid("1.2.840.113549.1.9.14"),
      set([sequence([extension("2.5.29.17", sequence(names)), extension("2.5.29.19", isAuthority)])]),
    ]);
    const text = await signRequest(ca, requestFor([], asked), {
      usages: ["decipher only", "digital signature"],
      durationSeconds: 600,
      now: NOW,
    });
    const certificate = new X509Certificate(Buffer.from(text, "base64"));
    expect(certificate.subjectAltName).toBe("DNS:n1, email:a@b, IP Address:10.0.0.1, URI:http://a/b");
    expect([certificate.ca, certificate.verify(new X509Certificate(ca.cert).publicKey)]).toEqual([false, true]);
    // KeyUsage: the first bit and the ninth; the names are critical where there is no subject
    expect(certificate.raw.includes(Buffer.from("0603551d0f0101ff04050303078080", "hex"))).toBe(true);
    expect(certificate.raw.includes(Buffer.from("0603551d110101ff04", "hex"))).toBe(true);
  });

  it("rejects a CSR with an invalid signature", async () => {
    const { ca } = await generateCertificates([], [], NOW);
    const forged = Buffer.from(
      Buffer.from(requestFor([]), "base64")
        .toString()
        .replace(/-----[^-]+-----|\s/g, ""),
      "base64",
    );
    forged[forged.length - 1] = (forged.at(-1) as number) ^ 1;
    await expect(signRequest(ca, pem(forged), { usages: [], durationSeconds: 600, now: NOW })).rejects.toThrow(
      "x509: ECDSA verification failure",
    );
  });
});
