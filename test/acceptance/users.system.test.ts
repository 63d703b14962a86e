import { writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, it } from "vitest";
import { attribute, requestFor, requestKey, stringValue } from "../api/kinds/certificates/build.js";
import { describeAcceptance, Kubectl } from "../support/kubectl.js";

const ORGANISATION = "2.5.4.10";
const COMMON_NAME = "2.5.4.3";
const words = (type: string, text: string): Buffer[] => [attribute(type, stringValue("UTF8String", text))];

/** A kubectl that authenticates with the certificate. */
async function as(admin: Kubectl, certificate: string): Promise<Kubectl> {
  const config = JSON.parse(await admin.runOrThrow("config view --raw --minify --flatten -o json"));
  config.users[0].user = {
    "client-certificate-data": certificate,
    "client-key-data": Buffer.from(requestKey).toString("base64"),
  };
  const file = path.join(path.dirname(admin.cache), "john.kubeconfig");
  await writeFile(file, JSON.stringify(config), { mode: 0o600 });
  return new Kubectl(file, `${admin.cache}-john`, admin.namespace, admin.cluster);
}

describeAcceptance("kubectl: CertificateSigningRequests", (fresh) => {
  const spec = {
    request: requestFor([words(ORGANISATION, "developers"), words(COMMON_NAME, "john")]),
    signerName: "kubernetes.io/kube-apiserver-client",
    expirationSeconds: 3600,
    usages: ["client auth"],
  };
  const request = (name: string): object => ({
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name },
    spec,
  });

  it("authenticates the user of an approved CSR, subject to RBAC", async () => {
    const kubectl = await fresh("users");
    const name = `john-${kubectl.namespace}`;
    await kubectl.runOrThrow("create -f -", request(name));
    expect(await kubectl.runOrThrow(`get csr ${name} --no-headers`)).toMatch(/kube-apiserver-client .* 60m +Pending$/);
    await kubectl.runOrThrow(`certificate approve ${name}`);
    const john = await as(
      kubectl,
      await kubectl.waitForOutput(`get csr ${name} -o jsonpath={.status.certificate}`, (text) => text !== ""),
    );
    expect(await kubectl.runOrThrow(`get csr ${name} --no-headers`)).toMatch(/Approved,Issued$/);
    expect((await john.json("auth whoami")).status.userInfo).toMatchObject({
      username: "john",
      groups: ["developers", "system:authenticated"],
    });

    expect(await john.runExpectingFailure("get pods")).toContain(
      'pods is forbidden: User "john" cannot list resource "pods"',
    );
    await kubectl.runOrThrow("create role reader --verb=list --resource=pods");
    await kubectl.runOrThrow("create rolebinding readers --role=reader --group=developers");
    await john.waitForOutput("auth can-i list pods", "yes");
    expect(await john.runExpectingFailure("delete pod web")).toContain('cannot delete resource "pods"');
    await kubectl.runOrThrow("delete rolebinding readers");
    await john.waitForOutput("get pods", /forbidden/);
    await kubectl.runOrThrow(`delete csr ${name}`);
  });
  it("does not issue or approve a denied CSR", async () => {
    const kubectl = await fresh("denied");
    const name = `john-${kubectl.namespace}`;
    await kubectl.runOrThrow("create -f -", request(name));
    await kubectl.runOrThrow(`certificate deny ${name}`);
    expect(await kubectl.runExpectingFailure(`certificate approve ${name}`)).toContain(
      `certificate signing request "${name}" is already Denied`,
    );
    expect(await kubectl.runOrThrow(`get csr ${name} --no-headers`)).toMatch(/Denied$/);
    await kubectl.runOrThrow(`delete csr ${name}`);
  });
});
