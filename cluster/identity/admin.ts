import { X509Certificate } from "node:crypto";
import type { RequestAuthenticator } from "../../server/auth/authenticator.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { clientCertificateAuthenticator } from "../../server/auth/client-certificates.js";
import { type ClientCaBundle, getPeerCertificates } from "../../server/transport/tls.js";
import { issueClientCertificate } from "./users.js";

export const ADMIN_GROUP = "kubeadm:cluster-admins";
const ADMIN_NAME = "kubernetes-admin";

/**
 * The certificate lasts ten years rather than kubeadm's one, because copies of a kubeconfig are never renewed. It still
 * stops working when the CA expires.
 */
const LIFETIME_SECONDS = 10 * 365 * 24 * 3600;

/**
 * Issues the administrator's client certificate, with the same user and group as in kubeadm's admin.conf, which kind
 * uses.
 */
export function issueAdminCertificate(ca: KeyAndCert): KeyAndCert {
  const user = { name: ADMIN_NAME, groups: [ADMIN_GROUP], seconds: LIFETIME_SECONDS };
  const { cert, key } = issueClientCertificate(ca, user, Date.now());
  return { cert, key };
}

/**
 * Verifies the administrator's certificate as of the cluster's start, so that neither a manual clock nor a jump of the
 * system clock can lock the administrator out.
 */
export function adminCertificateAuthenticator(
  { cert }: KeyAndCert,
  clientCas: () => ClientCaBundle,
): RequestAuthenticator {
  const startedAt = Date.now();
  const authenticate = clientCertificateAuthenticator(clientCas, () => startedAt);
  let adminCertificateDer: Buffer | undefined;
  return (request) => {
    adminCertificateDer ??= new X509Certificate(cert).raw;
    const isAdmin = getPeerCertificates(request.socket)?.[0].raw.equals(adminCertificateDer);
    return isAdmin ? authenticate(request) : undefined;
  };
}
