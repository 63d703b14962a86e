import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { describeStatus } from "../../cli/commands/lifecycle/status.js";
import { controlRequest } from "../../cli/selection/control-request.js";
import { findClusterAtServer } from "../../cli/selection/find.js";
import { generateCertificates, issueServerCertificate } from "../../server/auth/ca.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";

const YEAR = 365 * 86_400_000;

async function serve(certificate: KeyAndCert) {
  const requests: string[] = [];
  const server = createServer(certificate, (request, response) => {
    requests.push(`${request.method} ${request.url}`);
    response.end('{"status":"running"}');
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

describe.each([
  ["is not yet valid", Date.now() + YEAR],
  ["has expired", Date.now() - 11 * YEAR],
])("a cluster whose certificate %s", (problem, issuedAt) => {
  const { ca, server } = generateCertificates([], ["127.0.0.1"], issuedAt);

  it("has that error in its status, and can be asked to stop", async () => {
    const { url, requests } = await serve(server);
    const { status, access } = await findClusterAtServer({ url, ca: ca.cert, proxy: false });
    expect(describeStatus(status)).toEqual(["mockube is running", expect.stringContaining(`certificate ${problem}`)]);
    if (access) await controlRequest(access, "POST", "stop");
    expect(requests).toEqual(["GET /mockube/status", "POST /mockube/stop"]);
  });

  it.each([
    ["CA", generateCertificates([], ["127.0.0.1"], issuedAt).server],
    ["name", issueServerCertificate(ca, ["other.example"], [], issuedAt)],
  ])("gets no request if the certificate also has another %s", async (_, certificate) => {
    const { url, requests } = await serve(certificate);
    const { status } = await findClusterAtServer({ url, ca: ca.cert, proxy: false, ignoresCertificateDates: true });
    expect(status).toMatchObject({ status: "unresponsive", error: expect.stringContaining("certificate") });
    expect(requests).toEqual([]);
  });
});
