import { X509Certificate } from "node:crypto";
import type { RequestAuthenticator } from "../../server/auth/authenticator.js";
import type { KeyAndCert } from "../../server/auth/ca.js";
import { type ClientCaBundle, clientCertificateAuthenticator } from "../../server/auth/client-certificates.js";
import { getPeerCertificates } from "../../server/http/tls.js";
import { issueClientCertificate } from "./users.js";

export const ADMIN_GROUP = "kubeadm:cluster-admins";
const ADMIN_NAME = "kubernetes-admin";

/** Longer than kubeadm's year, because copies of a kubeconfig are not renewed. The CA's expiry still limits it. */
const LIFETIME_SECONDS = 10 * 365 * 24 * 3600;

/** Issues the certificate of kubeadm's admin.conf, which is kind's kubeconfig. */
export function issueAdminCertificate(ca: KeyAndCert): KeyAndCert {
  const user = { name: ADMIN_NAME, groups: [ADMIN_GROUP], seconds: LIFETIME_SECONDS };
  const { cert, key } = issueClientCertificate(ca, user, Date.now());
  return { cert, key };
}

/** Verifies the administrator's certificate on the machine's clock, so that a manual clock cannot lock a test out. */
export function adminCertificateAuthenticator(
  { cert }: KeyAndCert,
  clientCas: () => ClientCaBundle,
): RequestAuthenticator {
  const authenticate = clientCertificateAuthenticator(clientCas, () => Date.now());
  let raw: Buffer | undefined;
  return (request) => {
    raw ??= new X509Certificate(cert).raw;
    return getPeerCertificates(request.socket)?.[0].raw.equals(raw) ? authenticate(request) : undefined;
  };
}
