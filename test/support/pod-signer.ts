/** A signer for PodCertificateRequests, which Kubernetes leaves to its users. */
import { tryParseDerRequest } from "../../api/kinds/certificates/request.js";
import type {
  PodCertificateRequestSpec,
  PodCertificateRequestStatus,
} from "../../api/kinds/schema/api/certificates.v1.js";
import { formatTime } from "../../api/kinds/time.js";
import { generateCertificates } from "../../server/auth/ca.js";
import { issueCertificate } from "../../server/auth/sign.js";

export const SIGNER = "example.com/pods";
export const MINUTE = 60_000;
export const { ca: CA, server: LEAF } = generateCertificates(["leaf"], [], Date.now());

export const statusWithCondition = (type: string): PodCertificateRequestStatus => ({
  conditions: [{ type, status: "True", reason: "Policy", message: "decided", lastTransitionTime: formatTime(0) }],
});

/** Issues a certificate that is due for refresh after 30 minutes. */
export function issuedStatus(
  { podName, stubPKCS10Request }: PodCertificateRequestSpec,
  now: number,
  { seconds = 3600, dnsName = "localhost", ca = CA } = {},
): PodCertificateRequestStatus {
  const { subject, key } = tryParseDerRequest(Buffer.from(stubPKCS10Request, "base64"))!;
  const names = { dns: [dnsName], email: [], ip: [], uri: [`spiffe://example.com/${podName}`] };
  const usages = ["digital signature", "server auth", "client auth"];
  return {
    ...statusWithCondition("Issued"),
    certificateChain: issueCertificate(
      ca,
      { subject, key: key!, alternativeNames: names },
      { usages, durationSeconds: seconds, now, backdateMs: 0 },
    ),
    notBefore: formatTime(now),
    beginRefreshAt: formatTime(now + 30 * MINUTE),
    notAfter: formatTime(now + seconds * 1000),
  };
}
