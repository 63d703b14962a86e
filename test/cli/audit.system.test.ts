import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildOnce, run } from "./mockube.js";

let home: string;
beforeAll(() => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-audit-"));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

const exec = (...flags: string[]): ReturnType<typeof run> => run(["exec", "--nodes", "0", ...flags, "--", "true"]);
const POLICY =
  "apiVersion: audit.k8s.io/v1\r\nkind: Policy\r\nrules:\r\n- level: Request\r\n  verbs: [create]\r\n  resources: [{resources: [serviceaccounts]}]\r\n";

describe("audit log flags", () => {
  it("write a log file according to a UTF-16 policy file", async () => {
    const [log, policy] = [path.join(home, "logs", "audit.log"), path.join(home, "policy.yaml")];
    writeFileSync(policy, `\ufeff${POLICY}`, "utf16le");
    expect(await exec("--audit-log-path", log, "--audit-policy-file", policy)).toMatchObject({ code: 0, stderr: "" });
    const events = readFileSync(log, "utf8")
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(
      events
        .filter(({ stage }) => stage === "ResponseComplete")
        .map(({ requestObject }) => requestObject.metadata.name),
    ).toContain("default");
    expect(new Set(events.map(({ verb, objectRef }) => `${verb} ${objectRef.resource}`))).toEqual(
      new Set(["create serviceaccounts"]),
    );
  });

  it("write the legacy format to stdout", async () => {
    const { stdout } = await exec("--audit-log-path", "-", "--audit-log-format", "legacy");
    expect(stdout).toMatch(
      /^\S+Z AUDIT: id="\S+" stage="ResponseComplete" ip="<unknown>" method="create" user="system:serviceaccount:kube-system:service-account-controller" groups="\S+" as="<self>" asgroups="<lookup>" user-agent="kube-controller-manager" namespace="default" uri="\/api\/v1\/namespaces\/default\/serviceaccounts" response="201"$/m,
    );
  });

  it("reject an invalid policy, and warn about a policy without a log path", async () => {
    const policy = path.join(home, "wrong.yaml");
    writeFileSync(policy, POLICY.replace("Request", "All"));
    const problem =
      'rules[0].level: Unsupported value: "All": supported values: "None", "Metadata", "Request", "RequestResponse"';
    expect(await exec("--audit-policy-file", policy)).toMatchObject({
      code: 1,
      stderr: `mockube: loading audit policy file: ${problem}: from file ${policy}\n`,
    });
    writeFileSync(policy, POLICY);
    expect(await exec("--audit-policy-file", policy)).toMatchObject({
      code: 0,
      stderr: "mockube: --audit-policy-file has no effect without --audit-log-path\n",
    });
  });
});
