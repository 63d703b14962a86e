import { describe, expect, it } from "vitest";
import { classifySecretValue, decodeSecret } from "../../../testing/check/secret-values.js";

const pem = (type: string, n: number): string => `-----BEGIN ${type}-----\nAAA${n}\n-----END ${type}-----\n`;
const bcrypt = (n: number): string => `$2a$10$${String(n).repeat(53)}`;

describe("a changed value of a Secret", () => {
  // Each function gets the number of the rendering.
  it.each<[string, (n: number) => Record<string, string>, string]>([
    ["a random text", (n) => ({ value: `cookie${n}` }), "generated"],
    ["the chart's version", (n) => ({ value: n < 2 ? "1.0.0" : "1.0.1" }), "derived"],
    ["a certificate", (n) => ({ value: pem("CERTIFICATE", n) }), "renewed"],
    ["the key of a certificate", (n) => ({ value: pem("RSA PRIVATE KEY", n), ca: pem("CERTIFICATE", n) }), "renewed"],
    ["a key for signatures", (n) => ({ value: pem("RSA PRIVATE KEY", n) }), "generated"],
    ["a bcrypt hash", (n) => ({ value: bcrypt(n) }), "renewed"],
    ["an htpasswd file", (n) => ({ value: `ops:${bcrypt(n)}\ndev:${bcrypt(n)}` }), "renewed"],
    ["a file with a hash", (n) => ({ value: `users:\n- hash: "${bcrypt(n)}"` }), "renewed"],
    ["a file with a hash and a token", (n) => ({ value: `hash: ${bcrypt(n)}\ntoken: t${n}` }), "generated"],
    ["a file with an encoded certificate", (n) => ({ value: `ca: ${btoa(pem("CERTIFICATE", n))}` }), "renewed"],
    ["the time of the rendering", (n) => ({ value: `2027-01-01T00:00:0${n}Z` }), "renewed"],
  ])("is classified for %s", (_, render, expected) => {
    const [rendered, before, after] = [0, 1, 2].map((n) => decodeSecret({ stringData: render(n) }));
    expect(classifySecretValue("value", { rendered, before, after })).toBe(expected);
  });

  it("is read from data and from stringData, which wins", () => {
    const values = decodeSecret({ data: { a: btoa("one"), b: btoa("two") }, stringData: { b: "three" } });
    expect(Object.fromEntries(values)).toEqual({ a: "one", b: "three" });
  });
});
