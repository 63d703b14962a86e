import { describe, expect, it } from "vitest";
import { humanDuration } from "../../../api/kinds/printing.js";
import { validateObjectMeta, validateObjectMetaUpdate } from "../../../api/kinds/validation/metadata.js";
import {
  cidrText,
  ipText,
  isValidCIDR,
  isValidIP,
  type ParsedIP,
  parseCIDRSloppy,
  parseIPSloppy,
} from "../../../api/machinery/ip.js";
import * as names from "../../../api/machinery/names.js";

describe("formats", () => {
  it.each([
    ["rejects dots in a DNS-1123 label", names.isDNS1123Label, "a.b", ["must not contain dots"]],
    ["accepts a hyphen in a DNS-1123 label", names.isDNS1123Label, "a-b", []],
    ["accepts a DNS-1035 label", names.isDNS1035Label, "a1", []],
    [
      "rejects a subdomain above 253 characters",
      names.isDNS1123Subdomain,
      `${"a".repeat(254)}`,
      ["must be no more than 253 characters"],
    ],
    ["rejects a qualified name with an empty prefix", names.isQualifiedName, "/a", ["prefix part must be non-empty"]],
    [
      "rejects a qualified name above 63 bytes",
      names.isQualifiedName,
      `a/${"b".repeat(64)}`,
      ["name part must be no more than 63 bytes"],
    ],
    ["accepts an empty label value", names.isValidLabelValue, "", []],
    [
      "rejects consecutive hyphens in a port name",
      names.isValidPortName,
      "a--b",
      ["must not contain consecutive hyphens"],
    ],
    ["rejects a numeric port name", names.isValidPortName, "80", ["must contain at least one letter (a-z)"]],
    ["rejects the ConfigMap key '..'", names.isConfigMapKey, "..", ["must not be '..'"]],
    ["rejects a ConfigMap key that starts with '..'", names.isConfigMapKey, "..a", ["must not start with '..'"]],
    ["accepts printable characters in an env var name", names.isRelaxedEnvVarName, "a b%", []],
    [
      "rejects '=' in an env var name",
      names.isRelaxedEnvVarName,
      "a=b",
      ["a valid environment variable name must consist only of printable ASCII characters other than '='"],
    ],
  ])("%s", (_title, rule, value, expected) => {
    expect(rule(value)).toEqual(expected);
  });

  it.each([
    ["shop.", 'Invalid value: "shop": should be a domain with at least two segments separated by dots'],
    ["shop.test.", ""],
    ["", "Required value"],
  ])("validates the domain name '%s'", (text, expected) => {
    expect(names.isFullyQualifiedDomainName("f", text)[0]?.message ?? "").toBe(expected);
  });

  it("allows a trailing dash only in generateName", () => {
    expect(names.nameIsDNSLabel("web-", true)).toEqual([]);
    expect(names.nameIsDNSLabel("web-", false)).toHaveLength(1);
  });

  it.each([
    ["10.1.2.3", "10.1.2.3"],
    ["010.1.2.3", "10.1.2.3"],
    ["2001:DB8:0:0:1:0:0:1", "2001:db8::1:0:0:1"],
    ["::", "::"],
    ["::ffff:1.2.3.4", "1.2.3.4"],
    ["1:0:3:4:5:6:7:8", "1:0:3:4:5:6:7:8"],
  ])("normalizes the IP %s to %s", (text, canonical) => {
    expect(ipText(parseIPSloppy(text) as ParsedIP)).toBe(canonical);
  });

  it.each(["", "1.2.3", "1.2.3.256", "1::2::3", ":::", "12345::", "g::", "1:2:3:4:5:6:7", "fe80::1%eth0"])(
    "rejects the IP '%s'",
    (text) => {
      expect(parseIPSloppy(text)).toBeUndefined();
    },
  );

  it("masks CIDRs when lenient, and rejects host bits and non-canonical IPs when strict", () => {
    const c = parseCIDRSloppy("10.9.8.7/20");
    expect(c && cidrText(c)).toBe("10.9.0.0/20");
    expect(isValidCIDR("f", "10.9.8.7/20")[0]?.message).toBe(
      'Invalid value: "10.9.8.7/20": must not have bits set beyond the prefix length',
    );
    expect(isValidIP("f", "2001:DB8::1")[0]?.message).toBe(
      'Invalid value: "2001:DB8::1": must be in canonical form ("2001:db8::1")',
    );
  });

  it.each([
    [-5000, "<invalid>"],
    [-900, "0s"],
    [119_000, "119s"],
    [120_000, "2m"],
    [61 * 60_000, "61m"],
    [3 * 3_600_000 + 60_000, "3h1m"],
    [50 * 3_600_000, "2d2h"],
    [599000, "9m59s"],
    [601000, "10m"],
    [30600000, "8h"],
    [734400000, "8d"],
    [259200000000, "8y"],
    [800 * 86_400_000, "2y70d"],
  ])("formats %d ms as %s", (ms, text) => {
    expect(humanDuration(ms)).toBe(text);
  });
});

describe("ObjectMeta validation", () => {
  const fields = (list: readonly { field: string; message: string }[]) => list.map((e) => `${e.field}: ${e.message}`);

  it("requires a name, and a namespace only for namespaced kinds", () => {
    expect(fields(validateObjectMeta({}, true, names.nameIsDNSSubdomain))).toEqual([
      "metadata.name: Required value: name or generateName is required",
      "metadata.namespace: Required value",
    ]);
    expect(fields(validateObjectMeta({ name: "a", namespace: "b" }, false, names.nameIsDNSSubdomain))).toEqual([
      "metadata.namespace: Forbidden: not allowed on this type",
    ]);
  });

  it("allows upper-case annotation keys, and limits annotations to 256 KiB", () => {
    expect(
      validateObjectMeta({ name: "a", annotations: { "EXAMPLE.com/X": "1" } }, false, names.nameIsDNSSubdomain),
    ).toEqual([]);
    expect(
      fields(
        validateObjectMeta({ name: "a", annotations: { a: "x".repeat(262144) } }, false, names.nameIsDNSSubdomain),
      ),
    ).toEqual(["metadata.annotations: Too long: may not be more than 262144 bytes"]);
  });

  it("rejects two controller owner references", () => {
    const ref = (name: string) => ({ apiVersion: "v1", kind: "Pod", name, uid: "u", controller: true });
    const found = validateObjectMeta(
      { name: "a", ownerReferences: [ref("x"), ref("y")] },
      false,
      names.nameIsDNSSubdomain,
    );
    expect(found).toHaveLength(1);
    expect(found[0]?.message).toContain('Found "true" in references for Pod/x and Pod/y');
  });

  it("rejects new finalizers on a terminating object, and a changed UID", () => {
    const old = {
      name: "a",
      uid: "1",
      resourceVersion: "5",
      deletionTimestamp: "2024-01-01T00:00:00Z",
      finalizers: ["a/b"],
    };
    expect(fields(validateObjectMetaUpdate({ ...old, uid: "2", finalizers: ["a/b", "c/d"] }, old))).toEqual([
      'metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{"c/d"}',
      'metadata.uid: Invalid value: "2": field is immutable',
    ]);
  });
});
