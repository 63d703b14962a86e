import { describe, expect, it } from "vitest";
import { certificateSigningRequest as kind } from "../../../../api/kinds/certificates/certificatesigningrequest/index.js";
import { pemBlocks } from "../../../../api/kinds/certificates/pem.js";
import { checkSignature, parseCertificateRequest } from "../../../../api/kinds/certificates/request.js";
import type { ViewSubresource } from "../../../../api/kinds/kind.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Fixture } from "../../../support/fixture.js";
import { tableCells } from "../support.js";
import { base64, CERTIFICATE, EC, ED25519, MASTERS, pem, RSA512, SECP256K1, turned } from "./samples.js";

const bytes = (...values: number[]): Buffer => Buffer.from(values);
const texts = (errors: readonly { field: string; message: string }[]): string[] =>
  errors.map((e) => `${e.field}: ${e.message}`);
const SPEC = { request: pem(EC), signerName: "example.com/x", usages: ["client auth"] };
const signingRequest = (spec: object, status?: object): Fixture => ({
  apiVersion: "certificates.k8s.io/v1",
  kind: "CertificateSigningRequest",
  metadata: { name: "c", uid: "u", resourceVersion: "1" },
  spec,
  ...(status ? { status } : {}),
});
const found = (spec: object): string[] => texts(kind.validate?.(signingRequest(spec), DEFAULT_RELEASE) ?? []);

const NO_PEM = "PEM block type must be CERTIFICATE REQUEST";
const fault = (request: string): string | undefined => {
  try {
    checkSignature(parseCertificateRequest(request));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
};

describe("the PKCS#10 parser", () => {
  it.each<[what: string, request: string, fault: string | undefined]>([
    ["accepts a P-256 request", pem(EC), undefined],
    ["accepts an Ed25519 request", pem(ED25519), undefined],
    ["ignores text around the PEM block", base64(`hello\n${Buffer.from(pem(EC), "base64")}bye`), undefined],
    ["accepts PEM headers", pem(EC, undefined, "A: b\n\n"), undefined],
    [
      "skips an unterminated block",
      base64(`-----BEGIN CERTIFICATE REQUEST-----\nabc\n${Buffer.from(pem(EC), "base64")}`),
      undefined,
    ],
    ["rejects empty input", "", NO_PEM],
    ["rejects non-PEM input", "bm9wZQ==", NO_PEM],
    ["rejects another block type", pem(CERTIFICATE, "CERTIFICATE"), NO_PEM],
    [
      "rejects another block type before the request",
      base64(`${Buffer.from(pem(CERTIFICATE, "CERTIFICATE"), "base64")}${Buffer.from(pem(EC), "base64")}`),
      NO_PEM,
    ],
    ["rejects BEGIN in the middle of a line", base64(`hello${Buffer.from(pem(EC), "base64")}`), NO_PEM],
    [
      "rejects text after END on the same line",
      base64(`${Buffer.from(pem(EC), "base64").toString().trimEnd()} x\n`),
      NO_PEM,
    ],
    ["rejects an empty block", pem(""), "asn1: syntax error: sequence truncated"],
    ["rejects an empty sequence", pem(bytes(0x30, 0)), "asn1: syntax error: sequence truncated"],
    ["rejects an indefinite length", pem(bytes(0x30, 0x80)), "asn1: syntax error: indefinite length found (not DER)"],
    [
      "rejects leading zeros in a length",
      pem(bytes(0x30, 0x82, 0, 1)),
      "asn1: structure error: superfluous leading zeros in length",
    ],
    ["rejects a non-minimal length", pem(bytes(0x30, 0x81, 5)), "asn1: structure error: non-minimal length"],
    ["rejects truncated data", pem(Buffer.from(EC, "base64").subarray(0, 100)), "asn1: syntax error: data truncated"],
    [
      "rejects trailing data",
      pem(Buffer.concat([Buffer.from(EC, "base64"), bytes(0)])),
      "asn1: syntax error: trailing data",
    ],
    [
      "rejects text instead of DER",
      pem(Buffer.from("nope")),
      "asn1: structure error: tags don't match (16 vs {class:1 tag:14 length:111 isCompound:true}) {optional:false explicit:false application:false private:false defaultValue:<nil> tag:<nil> stringType:0 timeType:0 set:false omitEmpty:false} certificateRequest @2",
    ],
    ["rejects a bad ECDSA signature", pem(turned(EC, -1)), "x509: ECDSA verification failure"],
    ["rejects a bad Ed25519 signature", pem(turned(ED25519, -1)), "x509: Ed25519 verification failure"],
    [
      "rejects a 512-bit RSA key",
      pem(RSA512),
      "crypto/rsa: 512-bit keys are insecure (see https://go.dev/pkg/crypto/rsa#hdr-Minimum_key_size)",
    ],
    ["rejects an unsupported curve", pem(SECP256K1), "x509: unsupported elliptic curve"],
  ])("%s", (_what, request, expected) => {
    expect(fault(request)).toBe(expected);
  });

  it("reads the subject's organizations", () => {
    expect(parseCertificateRequest(pem(EC)).subject.organization).toEqual(["one", "two"]);
    expect(parseCertificateRequest(pem(MASTERS)).subject.organization).toEqual(["system:masters"]);
  });

  it.each([
    ["END markers", "\n-----END "],
    ["BEGIN markers", "-----BEGIN CERTIFICATE REQUEST-----\n"],
    ["blanks", " "],
    ["headers", "a: b\n"],
    ["empty blocks", "-----BEGIN A-----\n-----END A-----\n"],
    ["broken blocks", "-----BEGIN A-----\n*\n-----END A-----\n"],
  ])("stays fast on 3 MB of %s", (_what, part) => {
    const body = base64(
      `-----BEGIN CERTIFICATE REQUEST-----\nx${part.repeat(3_000_000 / part.length)}\n-----END CERTIFICATE REQUEST-----\n`,
    );
    // in quadratic time, this would exceed the timeout
    expect(fault(body)).toBeDefined();
  });

  it("returns every PEM block in the input, ignoring the text between blocks", () => {
    const both = base64(
      `${Buffer.from(pem(EC), "base64")}text\n${Buffer.from(pem(CERTIFICATE, "X", "A: b\n\n"), "base64")}`,
    );
    expect(pemBlocks(both).map(({ type, hasHeaders }) => [type, hasHeaders])).toEqual([
      ["CERTIFICATE REQUEST", false],
      ["X", true],
    ]);
  });
});

describe("CertificateSigningRequest", () => {
  const FQ = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
  it.each<[title: string, spec: object, found: string[]]>([
    ["accepts a valid spec", {}, []],
    ["requires a request", { request: undefined }, [`spec.request: Invalid value: null: ${NO_PEM}`]],
    ["requires usages", { usages: undefined }, ["spec.usages: Required value"]],
    ["rejects duplicate usages", { usages: ["any", "any"] }, ['spec.usages[1]: Duplicate value: "any"']],
    ["requires a signerName", { signerName: "" }, ["spec.signerName: Required value"]],
    ["rejects a signerName without a path", { signerName: "x" }, [`spec.signerName: Invalid value: "x": ${FQ}`]],
    [
      "rejects a signerName with two slashes",
      { signerName: "a.b/c/d" },
      [`spec.signerName: Invalid value: "a.b/c/d": ${FQ}`],
    ],
    [
      "rejects a signerName with a one-segment domain",
      { signerName: "a/b" },
      ['spec.signerName: Invalid value: "a": should be a domain with at least two segments separated by dots'],
    ],
    [
      "rejects the legacy signer",
      { signerName: "kubernetes.io/legacy-unknown" },
      [
        'spec.signerName: Invalid value: "kubernetes.io/legacy-unknown": the legacy signerName is not allowed via this API version',
      ],
    ],
    ["accepts expirationSeconds of 600", { expirationSeconds: 600 }, []],
    [
      "rejects expirationSeconds below 600",
      { expirationSeconds: 599 },
      ["spec.expirationSeconds: Invalid value: 599: may not specify a duration less than 600 seconds (10 minutes)"],
    ],
  ])("%s", (_title, spec, expected) => {
    expect(found({ ...SPEC, ...spec })).toEqual(expected);
  });

  it("reports unknown usages before duplicates", () => {
    const [first, second, third] = found({ ...SPEC, usages: ["nope", "nope"] });
    expect(first).toMatch(
      /^spec\.usages\[0\]: Unsupported value: "nope": supported values: "any", "cert sign", .*, "timestamping"$/,
    );
    expect([second?.slice(0, 14), third]).toEqual(["spec.usages[1]", 'spec.usages[1]: Duplicate value: "nope"']);
  });

  it("takes the user fields from the requester, and clears the status on create", () => {
    const object = signingRequest(
      { ...SPEC, username: "eve", uid: "7", groups: ["x"], extra: { a: ["b"] } },
      { conditions: [{ type: "Approved", status: "True" }] },
    );
    kind.prepareForCreate?.(object, {
      release: DEFAULT_RELEASE,
      now: 0,
      user: "me",
      groups: ["g"],
      extra: { k: ["v"] },
    });
    expect(object.spec).toEqual({ ...SPEC, username: "me", groups: ["g"], extra: { k: ["v"] } });
    expect(object.status).toEqual({});
  });

  const approval = kind.views?.[0] as ViewSubresource;
  const status = kind.status as ViewSubresource;
  const NOW = Date.parse("2026-01-02T03:04:05Z");
  const TIME = "2026-01-02T03:04:05Z";
  const EARLIER = "2026-01-01T00:00:00Z";
  const yes = { type: "Approved", status: "True", reason: "Me", message: "ok" };
  const decided = { ...yes, lastUpdateTime: EARLIER, lastTransitionTime: EARLIER };
  const through = (view: ViewSubresource | undefined, before: object, given: object | undefined) => {
    const old = signingRequest(SPEC, structuredClone(before));
    const object = signingRequest({ ...SPEC, signerName: "other.com/x" }, structuredClone(given));
    const ctx = { release: DEFAULT_RELEASE, now: NOW, user: "me" };
    if (view) view.prepareForUpdate(object, old, ctx);
    else kind.prepareForUpdate?.(object, old, ctx);
    const errors = view
      ? view.validateUpdate(object, old, DEFAULT_RELEASE)
      : (kind.validateUpdate?.(object, old, DEFAULT_RELEASE) ?? []);
    expect(object.spec).toEqual(SPEC);
    return { status: object.status, found: texts(errors) };
  };
  const EXCLUSIVE = "Approved and Denied conditions are mutually exclusive";
  const cert = pem(CERTIFICATE, "CERTIFICATE");
  const refused = (text: string): string => `status.certificate: Invalid value: "<certificate data>": ${text}`;

  it("ignores spec and status changes in a plain update", () => {
    expect(through(undefined, { conditions: [decided] }, { certificate: cert })).toEqual({
      status: { conditions: [decided] },
      found: [],
    });
  });

  it("updates only the conditions through the approval subresource", () => {
    expect(through(approval, { certificate: cert }, { conditions: [yes, { type: "Own", status: "False" }] })).toEqual({
      status: {
        certificate: cert,
        conditions: [
          { ...yes, lastUpdateTime: TIME, lastTransitionTime: TIME },
          { type: "Own", status: "False", lastUpdateTime: TIME, lastTransitionTime: TIME },
        ],
      },
      found: [],
    });
    expect(through(approval, { conditions: [decided] }, { conditions: [yes] }).status.conditions).toEqual([
      { ...yes, lastUpdateTime: TIME, lastTransitionTime: EARLIER },
    ]);
  });

  it.each<[title: string, given: object[], found: string[]]>([
    [
      "rejects Denied after Approved",
      [yes, { ...yes, type: "Denied" }],
      [`status.conditions: Invalid value: "Denied": ${EXCLUSIVE}`],
    ],
    [
      "rejects Approved after Denied",
      [{ ...yes, type: "Denied" }, yes],
      [`status.conditions: Invalid value: "Approved": ${EXCLUSIVE}`],
    ],
    ["rejects duplicate conditions", [yes, yes], ['status.conditions[1].type: Duplicate value: "Approved"']],
    [
      "rejects Approved with status False",
      [{ ...yes, status: "False" }],
      ['status.conditions[0].status: Unsupported value: "False": supported values: "True"'],
    ],
    [
      "rejects an unknown condition status",
      [{ type: "X", status: "what" }],
      ['status.conditions[0].status: Unsupported value: "what": supported values: "False", "True", "Unknown"'],
    ],
    [
      "rejects an empty condition",
      [{}],
      ["status.conditions[0].type: Required value", "status.conditions[0].status: Required value"],
    ],
  ])("%s", (_title, given, expected) => {
    expect(through(approval, {}, { conditions: given }).found).toEqual(expected);
  });

  it("rejects the removal of the Approved condition", () => {
    const lost = ['status.conditions: Forbidden: updates may not remove a condition of type "Approved"'];
    expect(through(approval, { conditions: [decided] }, { conditions: [] }).found).toEqual(lost);
    expect(through(approval, { conditions: [decided] }, undefined).found).toEqual(lost);
    expect(through(status, { conditions: [decided] }, {}).found).toEqual(lost);
  });

  it.each<[title: string, before: object, given: object, found: string[]]>([
    [
      "rejects an approval through the status subresource",
      {},
      { conditions: [yes] },
      ['status.conditions: Forbidden: updates may not add a condition of type "Approved"'],
    ],
    [
      "accepts a certificate and a Failed condition",
      {},
      { certificate: cert, conditions: [{ type: "Failed", status: "True" }] },
      [],
    ],
    [
      "rejects a non-PEM certificate",
      {},
      { certificate: base64("x") },
      [refused("must contain at least one CERTIFICATE PEM block")],
    ],
    [
      "rejects a certificate with another block type",
      {},
      { certificate: pem(EC) },
      [refused('only CERTIFICATE PEM blocks are allowed, found "CERTIFICATE REQUEST"')],
    ],
    [
      "rejects a certificate with PEM headers",
      {},
      { certificate: pem(CERTIFICATE, "CERTIFICATE", "A: b\n\n") },
      [refused("no PEM block headers are permitted")],
    ],
    [
      "rejects an empty certificate block",
      {},
      { certificate: pem("", "CERTIFICATE") },
      [refused("found CERTIFICATE PEM block containing 0 certificates")],
    ],
    [
      "rejects a malformed certificate",
      {},
      { certificate: pem(Buffer.from("nope"), "CERTIFICATE") },
      [refused("x509: malformed certificate")],
    ],
    ["accepts an unchanged certificate", { certificate: cert }, { certificate: cert }, []],
    [
      "rejects the removal of a certificate",
      { certificate: cert },
      {},
      ["status.certificate: Forbidden: updates may not modify existing certificate content"],
    ],
  ])("%s", (_title, before, given, expected) => {
    expect(through(status, before, given).found).toEqual(expected);
  });

  it("ignores edits to the Approved condition through the status subresource", () => {
    expect(through(status, { conditions: [decided] }, { conditions: [{ ...yes, message: "mine" }] })).toEqual({
      status: { conditions: [decided] },
      found: [],
    });
  });

  it.each<[title: string, status: object, expirationSeconds: number | undefined, shown: unknown[]]>([
    ["prints a pending request", {}, undefined, ["<none>", "Pending"]],
    ["prints an approved request", { conditions: [yes] }, 3600, ["60m", "Approved"]],
    ["prints an issued request", { conditions: [yes], certificate: cert }, 86400 * 3, ["3d", "Approved,Issued"]],
    [
      "prints a denied and failed request",
      { conditions: [{ type: "Failed" }, yes, { type: "Denied" }] },
      600,
      ["10m", "Denied,Failed"],
    ],
  ])("%s", (_title, given, expirationSeconds, expected) => {
    const row = tableCells(kind, signingRequest({ ...SPEC, username: "me", expirationSeconds }, given));
    expect([row[2], row[3], ...row.slice(4)]).toEqual(["example.com/x", "me", ...expected]);
  });
});
