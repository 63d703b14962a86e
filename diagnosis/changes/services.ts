/** Decides when a Service, or the backends of an Ingress or a route, have worked. */
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import type { ServiceBackendPort } from "../../api/kinds/schema/api/networking.v1.js";
import type { Pod } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { SERVICE_NAME_LABEL } from "../../controllers/endpointslice/slices.js";
import { isClosed } from "../evidence/sockets.js";
import { declaredPorts } from "../objects/services.js";
import { subjectOf } from "../objects/workloads.js";
import type { NameReference } from "../references/reference.js";
import { referencesOf } from "../references/table.js";
import type { ClusterPast, Lifeline } from "./past.js";
import { isNamedAfter, judgePods, type PastPod } from "./pods.js";
import { intersect, NOW, type RevisionSet, type RevisionSpan, unite } from "./spans.js";

/** Tools name the slices that they write after their Service, as the controllers do. */
export const listPastSlices = (past: ClusterPast, { namespace, name }: NamedObject): Lifeline<EndpointSlice>[] =>
  past
    .lifelines<EndpointSlice>("EndpointSlice", namespace, (other) => other === name || isNamedAfter(name)(other))
    .filter((lifeline) => lifeline.some(({ object }) => object.metadata.labels?.[SERVICE_NAME_LABEL] === name));

/** Lists the pods that have been endpoints of a Service. */
export function listPastEndpoints(past: ClusterPast, service: NamedObject): Lifeline<Pod>[] {
  const endpoints = listPastSlices(past, service)
    .flat()
    .flatMap(({ object }) => object.endpoints ?? []);
  const names = new Set(endpoints.map(({ targetRef }) => targetRef?.name));
  return past.lifelines<Pod>("Pod", service.namespace, (name) => names.has(name));
}

const programsOf = ({ spec }: Pod): string =>
  JSON.stringify(spec.containers.map(({ image, command, args }) => [image, command, args]));

/** `running` has the same programs as the pod. Without its sockets, only the declared ports are known. */
function servesPort({ context }: ClusterPast, pod: Pod, running: Pod | undefined, port: number): boolean {
  const sockets = running && context.findListeners(running.metadata.uid ?? "", port);
  if (sockets?.length) return !isClosed(port, sockets);
  const declared = declaredPorts(pod.spec);
  return declared.length === 0 || declared.some(({ containerPort }) => containerPort === port);
}

/** Returns when each port of a Service, by its name, has led to a working endpoint. */
function findServedPorts(past: ClusterPast, service: NamedObject): Map<string, RevisionSet> {
  const pods = judgePods(past, listPastEndpoints(past, service));
  const byUid = new Map(pods.map((pod) => [pod.latest.metadata.uid, pod]));
  const running = pods.filter(({ working }) => working.at(-1)?.to === NOW).map(({ latest }) => latest);
  const runningByPrograms = new Map(running.map((pod) => [programsOf(pod), pod]));
  const verdicts = new Map<string, boolean>();
  // The sockets of a deleted pod are not known, so one that runs the same programs stands in.
  const isServing = ({ latest, working }: PastPod, port: number): boolean =>
    verdicts.getOrInsertComputed(`${latest.metadata.uid}:${port}`, () => {
      const example = working.at(-1)?.to === NOW ? latest : runningByPrograms.get(programsOf(latest));
      return servesPort(past, latest, example, port);
    });

  const served = new Map<string, RevisionSpan[]>();
  for (const version of listPastSlices(past, service).flat()) {
    const ready = (version.object.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    for (const { name = "", port = 0 } of version.object.ports ?? []) {
      const spans = ready.flatMap(({ targetRef }) => {
        const pod = byUid.get(targetRef?.uid);
        // Nothing is known against an address that was written by hand.
        if (!pod) return version;
        return isServing(pod, port) ? pod.working : [];
      });
      served.getOrInsert(name, []).push(...intersect([version], unite(spans)));
    }
  }
  return new Map([...served].map(([name, spans]) => [name, unite(spans)]));
}

/** Returns when a Service has served a port. Without one, returns when it has served all that have ever worked. */
export function findServiceSpans(past: ClusterPast, service: NamedObject, wanted?: ServiceBackendPort): RevisionSet {
  const served = findServedPorts(past, service);
  const spansOf = (name = ""): RevisionSet => served.get(name) ?? [];
  const spans = past.lifeline<Service>("Service", service.namespace, service.name).flatMap((version) => {
    const { type, ports = [] } = version.object.spec;
    if (type === "ExternalName") return version;
    const used = ports.filter(({ name, port }) =>
      wanted ? port === wanted.number || (wanted.name && name === wanted.name) : spansOf(name).length > 0,
    );
    return used.length > 0 ? intersect([version], ...used.map(({ name }) => spansOf(name))) : [];
  });
  return unite(spans);
}

/** Lists the objects that an object names, each with its namespace. */
export const listNamed = (kind: string, object: Lifeline[number]["object"]): NameReference[] =>
  referencesOf(subjectOf(kind, object)).flatMap((reference) =>
    "name" in reference ? { ...reference, namespace: reference.namespace ?? object.metadata.namespace } : [],
  );

/** Returns when all the Services that an Ingress or a route has named have worked. */
export function findBackendSpans(past: ClusterPast, kind: string, lifeline: Lifeline): RevisionSet {
  const known = new Map<string, RevisionSet>();
  const spans = lifeline.flatMap((version) => {
    const backends = listNamed(kind, version.object)
      .filter((named) => named.kind === "Service")
      .map((named) =>
        known.getOrInsertComputed(JSON.stringify([named.namespace, named.name, named.port]), () =>
          findServiceSpans(past, named, named.port),
        ),
      );
    return intersect([version], ...backends);
  });
  return unite(spans);
}
