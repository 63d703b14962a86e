/** Issues and renews the certificate of one Certificate, and writes its Secret and status. */

import { tryParseCertificate } from "../../api/kinds/certificates/certificate.js";
import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, SECRETS } from "../../client/api.js";
import type { ReconcileResult } from "../../client/controller/types.js";
import { errorMessage, isConflict } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { findAuthority, isRoot } from "./issuers.js";
import { encodeCertificates, generatePrivateKey, hasParameters, readPrivateKey } from "./keys.js";
import { type CertManagerObjects, dependencyKey } from "./objects.js";
import {
  CERTIFICATE_NAME,
  findIssued,
  type IssuedCertificate,
  isIssuedByMockube,
  isRenewalDue,
  planSecret,
  renewalTime,
  toWholeSeconds,
} from "./plan.js";
import { type DesiredCertificate, resolveSpec } from "./spec.js";
import { IssuanceProblem, type ManagedCertificate, SHIM_GROUPS } from "./types.js";

/** The real controller's field manager, so that it can take the Secret over. */
const MANAGER = "cert-manager-certificates-issuing";
const READY = { reason: "Ready", message: "Certificate is up to date and has not expired" };
const NO_DATES = { notBefore: undefined, notAfter: undefined, renewalTime: undefined };

/** Of several Certificates that name one Secret, only one may write it. Otherwise they would take turns forever. */
function findConflict(
  objects: CertManagerObjects,
  { metadata, spec }: ManagedCertificate,
  secret: Secret | undefined,
): IssuanceProblem | undefined {
  const rivals = objects.dependents("Certificate", dependencyKey("Secret", metadata.namespace, spec?.secretName));
  const names = rivals.map((rival) => rival.metadata.name).sort();
  const owner = names.find((name) => name === secret?.metadata.annotations?.[CERTIFICATE_NAME]) ?? names[0];
  if (owner === metadata.name) return undefined;
  return new IssuanceProblem("IncorrectCertificate", `Certificate ${owner} has the same secretName`);
}

/**
 * Whether the Certificate comes from an annotation, and its Secret from someone else. cert-manager would replace that
 * Secret, but projects supply their own for issuers that are not simulated, and its key would be lost.
 */
function isSecretProtected(objects: CertManagerObjects, object: ManagedCertificate): boolean {
  const secret = objects.secret(object.metadata.namespace, object.spec?.secretName);
  if (!secret || !SHIM_GROUPS.has(controllerOf(object)?.kind ?? "")) return false;
  return !objects.deps.isPlaceholderSecret(secret) && !isIssuedByMockube(secret);
}

async function issue(
  objects: CertManagerObjects,
  object: ManagedCertificate,
  desired: DesiredCertificate,
  secret: Secret | undefined,
): Promise<IssuedCertificate | IssuanceProblem> {
  const authority = findAuthority(objects, object);
  if (authority instanceof IssuanceProblem) return authority;
  const keptKey = object.spec?.privateKey?.rotationPolicy === "Never" ? readPrivateKey(secret) : undefined;
  if (keptKey && !hasParameters(keptKey, desired.key))
    return new IssuanceProblem(
      "SecretMismatch",
      "the Secret's key does not match spec.privateKey, and rotationPolicy is Never",
    );
  const privateKey = keptKey ?? (await objects.ctx.activity.awaitHost(generatePrivateKey(desired.key)));

  // TLS peers go by the machine's clock, so the certificate has to be valid by both.
  const start = toWholeSeconds(objects.ctx.clock.now());
  const machineTime = objects.deps.machineTime();
  const notBefore = Math.min(start, machineTime);
  const notAfter = Math.max(start, machineTime) + desired.durationMs;
  const certificate = tryParseCertificate(
    objects.deps.sign({ ...desired, privateKey, notBefore, notAfter, ca: authority.ca }),
  );
  if (!certificate)
    return new IssuanceProblem("InvalidSpec", "the names in spec do not make a valid X.509 certificate");
  return {
    certificate,
    privateKey,
    chain: encodeCertificates([certificate, ...authority.chain.filter((ca) => !isRoot(ca))]),
    root: encodeCertificates([authority.chain.at(-1) ?? certificate]),
    revision: (object.status?.revision ?? 0) + 1,
    start,
    end: start + Math.ceil(desired.durationMs),
  };
}

async function writeSecret(
  objects: CertManagerObjects,
  object: ManagedCertificate,
  desired: DesiredCertificate,
  issued: IssuedCertificate,
): Promise<void> {
  const { namespace = "" } = object.metadata;
  const name = object.spec?.secretName ?? "";
  const secrets = objects.client.resource(SECRETS);
  try {
    const existing = objects.secret(namespace, name);
    // A placeholder has the wrong type, which no update can change.
    if (existing && objects.deps.isPlaceholderSecret(existing)) await secrets.delete(namespace, name);
    const secret = planSecret(object, desired, issued, objects.secret(namespace, name));
    await secrets.patch(namespace, name, "application/apply-patch+yaml", secret, {
      fieldManager: MANAGER,
      // A Secret that someone creates at the same moment must cause a conflict.
      force: secret.metadata.uid !== undefined,
    });
  } catch (error) {
    if (!isConflict(error))
      await objects.setReady(
        object,
        new IssuanceProblem("Failed", `cannot write Secret ${name}: ${errorMessage(error)}`),
      );
    throw error;
  }
}

/** Writes the status of a Certificate that has a certificate, and requeues it for its renewal or expiry. */
async function reportIssued(
  objects: CertManagerObjects,
  object: ManagedCertificate,
  issued: IssuedCertificate,
): Promise<ReconcileResult> {
  const now = objects.ctx.clock.now();
  const renewAt = renewalTime(object.spec ?? {}, issued);
  const state =
    now < issued.end ? READY : new IssuanceProblem("Expired", `Certificate expired on ${formatTimestamp(issued.end)}`);
  await objects.setReady(object, state, {
    conditions: object.status?.conditions?.filter(({ type }) => type !== "Issuing"),
    notBefore: formatTimestamp(issued.certificate.notBefore),
    notAfter: formatTimestamp(issued.certificate.notAfter),
    renewalTime: renewAt === undefined ? undefined : formatTimestamp(renewAt),
    revision: issued.revision,
  });
  // Nobody waits for a renewal, so a clock that skips idle time must not jump to it.
  const next = [renewAt ?? issued.end, issued.end].find((time) => time > now);
  return next === undefined ? undefined : { requeueAfterMs: next - objects.ctx.clock.now(), periodic: "background" };
}

export async function reconcileCertificate(
  objects: CertManagerObjects,
  object: ManagedCertificate,
): Promise<ReconcileResult> {
  const { metadata, spec = {} } = object;
  const secret = objects.secret(metadata.namespace, spec.secretName);
  const desired = findConflict(objects, object, secret) ?? resolveSpec(spec);
  if (desired instanceof IssuanceProblem) return objects.setReady(object, desired, NO_DATES);

  const current = findIssued(object, desired, secret);
  if (isSecretProtected(objects, object)) {
    if (current) return reportIssued(objects, object, current);
    const message = `Secret ${spec.secretName} is kept, because mockube did not issue it; the real cert-manager would replace it`;
    return objects.setReady(object, new IssuanceProblem("NotSimulated", message), NO_DATES);
  }
  if (current && !isRenewalDue(object, current, objects.ctx.clock.now())) {
    await writeSecret(objects, object, desired, current);
    const result = await reportIssued(objects, object, current);
    // The renewal time may have passed during the writes.
    return isRenewalDue(object, current, objects.ctx.clock.now()) ? { requeueAfterMs: 0 } : result;
  }

  const issued = await issue(objects, object, desired, secret);
  // Generating a key takes a while. Whatever has changed since then has also requeued the Certificate.
  const latest = objects.get("Certificate", keyOf(object))?.metadata;
  const isOutdated = latest?.uid !== metadata.uid || latest?.generation !== metadata.generation;
  if (isOutdated || objects.isStopped || objects.isReal("controller") || isSecretProtected(objects, object)) return;

  const recorder = objects.ctx.recorder(MANAGER);
  if (issued instanceof IssuanceProblem) {
    if (!current) return objects.setReady(object, issued, NO_DATES);
    recorder.event(object, "Warning", issued.reason, `The certificate cannot be renewed: ${issued.message}`);
    return reportIssued(objects, object, current);
  }
  await writeSecret(objects, object, desired, issued);
  recorder.event(object, "Normal", "Issuing", "The certificate has been successfully issued");
  return reportIssued(objects, object, issued);
}
