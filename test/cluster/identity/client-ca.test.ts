import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createClientCaProvider } from "../../../cluster/identity/client-ca.js";
import { issueCa } from "../../support/pki.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-clientca-"));
afterAll(() => rmSync(folder, { recursive: true }));
const file = path.join(folder, "ca.crt");
const [own, firstCa, secondCa] = ["own", "one", "two"].map((name) => issueCa(`CN=${name}`).cert) as [
  string,
  string,
  string,
];

describe("client CA provider", () => {
  it("combines the cluster CA with the file, and reloads valid changes", () => {
    let now = 0;
    const errors: string[] = [];
    writeFileSync(file, firstCa);
    const authorities = createClientCaProvider(
      own,
      file,
      ({ message }) => errors.push(message),
      () => now,
    );
    const count = (): number => {
      now += 1000;
      return authorities().certificates.length;
    };
    const first = authorities();
    expect([count(), authorities() === first]).toEqual([2, true]);
    writeFileSync(file, firstCa + secondCa);
    expect([authorities() === first, count()]).toEqual([true, 3]);
    writeFileSync(file, "nothing");
    expect([count(), count(), errors]).toEqual([
      3,
      3,
      [`${file} contains no client CA certificates: data does not contain any valid RSA or ECDSA certificates`],
    ]);
    rmSync(file);
    expect([count(), errors.length]).toEqual([3, 2]);
    writeFileSync(file, secondCa);
    expect([count(), authorities().pem.match(/BEGIN/g)?.length]).toEqual([2, 2]);
  });

  it.each([
    ["no certificate", "nothing", "data does not contain any valid RSA or ECDSA certificates"],
    ["a truncated certificate", firstCa.replace(/\n.*\n-----END/, "\n-----END"), "contains no client CA certificates"],
  ])("throws if the file contains %s", (_, text, message) => {
    writeFileSync(file, text);
    expect(() => createClientCaProvider(own, file, () => {})).toThrow(message);
  });

  it("throws if the file is missing", () => {
    expect(() => createClientCaProvider(own, path.join(folder, "missing"), () => {})).toThrow("no such file");
  });
});
