/** Describes the failed requests in the proxy of an Ingress, an HTTPRoute or a Gateway. */

import { INGRESS_CONTROLLER } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import { SERVICES } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { CheckContext, CheckRule } from "../context.js";
import { findSockets } from "../evidence/process-sockets.js";
import { causeIdOf, nameFrom } from "../findings/cause-id.js";
import { explainEndpoints, type NetworkCause, OVER } from "../network/endpoints.js";
import { explainClosedPort } from "../network/index.js";
import { explainDenial } from "../network/policies.js";
import { findBackendServices, proxyOf } from "../network/routes.js";
import { podAt } from "../objects/services.js";
import type { CheckSubject } from "../objects/workloads.js";
import { describeAttempts, describeRepetitions, isRepeating, MIN_ATTEMPTS } from "../records/attempts.js";
import type { ProxyConnectionFailure, ProxyRefusal } from "../records/proxy-record.js";

const REASONS = {
  noRule: say`no rule matches it`,
  invalidRule: say`its rule cannot be applied`,
  bodyTooLarge: say`its body is larger than proxy-body-size allows`,
  invalidResponse: say`the backend sent no valid HTTP response`,
  timeout: say`the backend did not respond within the rule's timeout`,
};

function explainBackend(
  context: CheckContext,
  proxy: string,
  { backend, refusal }: ProxyConnectionFailure,
): NetworkCause {
  if (refusal.reason === "policy") return explainDenial(context, refusal, "TCP", proxy);
  const service = context.informers.informer(SERVICES).get(backend.namespace, backend.name);
  const { name, number } = backend.port ?? {};
  const ports = service?.spec.ports?.filter((other) =>
    [other.name, other.port, other.targetPort].includes(name || number),
  );
  // ingress-nginx also accepts a targetPort.
  const port = ports?.find((other) => proxy === INGRESS_CONTROLLER || other.port === number);
  // A missing Service or port has a warning of its own, and `isUncertain` prevents a second one.
  if (!service) return { because: say`there is no such Service`, isUncertain: true };
  if (!port && (name || service.spec.type !== "ExternalName"))
    return { because: say`the Service has no such port`, isUncertain: true };
  if (refusal.reason !== "closed") return (port && explainEndpoints(context, service, port)) ?? OVER;

  const server = podAt(context.informers, refusal.endpoint.address);
  const isUncertain = !server || !findSockets(context, server, refusal.endpoint.port);
  return { ...explainClosedPort(context, { port: port?.port ?? 0, server, service }, refusal), isUncertain };
}

function explain(context: CheckContext, subject: CheckSubject, refusal: ProxyRefusal) {
  const proxy = proxyOf(subject);
  const describe = (reason: Phrase): Phrase => say`${proxy} answered a request with ${refusal.status}: ${reason}`;
  // Like the HTTP errors that a container gets, these can be what a test expects.
  if (refusal.reason !== "connection") return { refusal, message: describe(REASONS[refusal.reason]) };

  const { namespace, name, port } = refusal.backend;
  const { because, facts, causedBy, isOver, isUncertain } = explainBackend(context, proxy, refusal);
  const connection = say`the connection to ${say`service ${nameFrom(subject.ref.namespace, refusal.backend)}`} on port ${port?.name || port?.number}`;
  const isStillUsed = findBackendServices(context, subject).some(
    ({ metadata }) => metadata.namespace === namespace && metadata.name === name,
  );
  const isWarning = isStillUsed && !isOver && !isUncertain && isRepeating(context, refusal, MIN_ATTEMPTS);
  return { refusal, message: describe(say`${connection} failed: ${because}`), facts, causedBy, isWarning };
}

/** Requests are not named, so those that have failed for the same reason are counted together. */
function explainRecord(context: CheckContext, subject: CheckSubject) {
  const merged = new Map<string, ProxyRefusal>();
  for (const refusal of context.proxyRecord.refusalsOf(subject.object.metadata.uid)) {
    const key = refusal.reason === "connection" ? refusal.target : refusal.reason;
    merged.set(key, { ...refusal, count: refusal.count + (merged.get(key)?.count ?? 0) });
  }
  return [...merged.values()].map((refusal) => explain(context, subject, refusal));
}

export const checkProxyRefusals: CheckRule = (context, subject) =>
  explainRecord(context, subject)
    .filter(({ isWarning }) => isWarning)
    .map(({ refusal, message, facts = [], causedBy }) => ({
      severity: "warning",
      code: "Refused",
      message,
      facts: [...facts, describeAttempts(context, refusal)],
      causeId: causeIdOf([message, ...facts]),
      causedBy,
    }));

/** Describes the refusals that are not reported as warnings. Their facts are in the explanations of the backends. */
export const describeProxyRefusals = (context: CheckContext, subject: CheckSubject): Phrase[][] =>
  explainRecord(context, subject)
    .filter(({ isWarning }) => !isWarning)
    .map(({ refusal, message }) => [say`${describeRepetitions(context, refusal)}: ${message}`]);
