/** Finds the Services that a DNS name may have been meant to name. */
import { type ApiObject, SERVICES, STATEFUL_SETS } from "../../client/api.js";
import type { Phrase } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import { type CheckSubject, subjectOf, templateOf, WORKLOADS } from "../objects/workloads.js";
import { namespacesWith, similarNames } from "../references/names.js";

export const MAX_SIMILAR = 3;
export interface NameProblem {
  readonly cause: Phrase;
  readonly facts?: readonly Phrase[];
  /** The labels of similar names that exist, in the order of `ServiceName.labels`. */
  readonly similar: readonly (readonly string[])[];
  /** False if the name may belong to something that is installed separately. */
  readonly isMistake: boolean;
}

/** Lists the pods and workloads whose pod spec has this `subdomain` or `hostname`. */
export function findBySpec(
  informers: Informers,
  field: "subdomain" | "hostname",
  namespace: string,
  value: string,
): CheckSubject[] {
  return [...WORKLOADS].flatMap(([kind, resource]) => {
    const informer = informers.informer(resource);
    informer.addIndex(`pod-${field}`, (object: ApiObject) => {
      const key = templateOf(subjectOf(kind, object))?.spec?.[field];
      return key ? [`${object.metadata.namespace}/${key}`] : [];
    });
    return informer.byIndex(`pod-${field}`, `${namespace}/${value}`).map((object) => subjectOf(kind, object));
  });
}

/** Returns the Services under which a host name is published, or would be after scaling up. */
export function subdomainsOf(informers: Informers, namespace: string, host: string): string[] {
  const set = informers.informer(STATEFUL_SETS).get(namespace, parentAndOrdinal(host).parent);
  const others = findBySpec(informers, "hostname", namespace, host).map(
    (subject) => templateOf(subject)?.spec?.subdomain,
  );
  return [set?.spec.serviceName, ...others].flatMap((name) =>
    name && informers.informer(SERVICES).get(namespace, name) ? [name] : [],
  );
}

/** Finds the names that may have been meant by one whose Service does not exist. */
export function findSimilarServices(
  context: CheckContext,
  client: CheckSubject,
  labels: readonly string[],
): Omit<NameProblem, "cause"> {
  const { informers } = context;
  const { namespace: own = "" } = client.ref;
  const [namespace, name, host = name] = labels;
  const services = informers.informer(SERVICES);
  const similarIn = (scope: string): string[][] =>
    similarNames(context, { kind: "Service", namespace: scope, name }).map((other) => [scope, other]);
  const similar = similarIn(namespace);
  const isOwn = services.get(own, name) !== undefined;
  const isMistake = isOwn || similar.length > 0;
  for (const candidate of [namespace, own]) {
    const [subdomain] = subdomainsOf(informers, candidate, host);
    if (subdomain) return { similar: [[candidate, subdomain, host]], isMistake: isMistake || labels.length > 2 };
  }
  if (isOwn) return { similar: [[own, name]], isMistake };
  const elsewhere = namespacesWith(context, { kind: "Service", name }).map((other) => [other, ...labels.slice(1, 3)]);
  const candidates = [...elsewhere, ...(similar.length > 0 ? similar : similarIn(own))];
  return { similar: candidates.slice(0, MAX_SIMILAR), isMistake };
}
