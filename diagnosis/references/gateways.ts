/** The rows of ./table.ts for Gateways and HTTPRoutes. Source: the Gateway API's reference for v1. */

import {
  allowsNamespace,
  type Gateway,
  type GatewayListener,
  type GatewayRoute,
  isGatewayRef,
  permitsReference,
  type ReferenceGrant,
  type TargetRef,
} from "../../api/kinds/gateway-api.js";
import { NAMESPACES } from "../../client/api.js";
import { type NamedObject, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { formatList } from "../findings/finding.js";
import { isTypo } from "../objects/similar-names.js";
import type { CheckSubject } from "../objects/workloads.js";
import { requestsCertificates } from "./creators.js";
import { listCustom } from "./custom-kinds.js";
import type { Dangling, NameReference } from "./reference.js";

function findMissingGrant(
  context: CheckContext,
  source: NamedObject,
  target: NamedObject,
  path: string,
): Dangling | undefined {
  if (target.namespace === source.namespace) return undefined;
  const grants = listCustom<ReferenceGrant["spec"]>(context, "ReferenceGrant", target.namespace);
  if (grants.some((grant) => permitsReference(grant, source, target))) return undefined;

  const isNearSource = ({ namespace = "" }: TargetRef): boolean =>
    namespace === source.namespace || isTypo(namespace, source.namespace ?? "");
  const near = grants.find(({ spec }) => spec?.from?.some(isNearSource));
  const message = say`no ReferenceGrant in namespace ${target.namespace} lets it use ${target.kind} ${target.name}`;
  const field = `${path}.namespace`;
  if (!near) return { message, facts: [], field };
  const [from, to] = [near.spec?.from, near.spec?.to].map(formatRefs);
  return { message, facts: [say`ReferenceGrant ${near.metadata.name} is from ${from} to ${to}`], field, miss: "near" };
}

function formatRefs(refs: readonly TargetRef[] = []): string {
  const texts = refs.map(({ group, kind, namespace, name }) => {
    const type = group ? `${kind}.${group}` : kind;
    return [type, namespace, name].filter(Boolean).join(" ");
  });
  return formatList(texts);
}

/** A Service or Secret, which needs a grant if it is in another namespace. Other kinds belong to an implementation. */
function coreReference(source: NamedObject, defaultKind: string, ref: TargetRef, path: string): NameReference[] {
  const { group, kind = defaultKind, namespace = source.namespace, name } = ref;
  if (group || kind !== defaultKind || !name) return [];
  const target = { kind, namespace, name };
  const port = ref.port ? { number: ref.port } : undefined;
  return [
    { ...target, port, field: `${path}.name`, verify: (context) => findMissingGrant(context, source, target, path) },
  ];
}

function admits({ informers }: CheckContext, gateway: Gateway, listener: GatewayListener, namespace = ""): boolean {
  return allowsNamespace(gateway, listener, informers.informer(NAMESPACES).get("", namespace));
}

function findMissingListener(
  context: CheckContext,
  route: NamedObject,
  { name, sectionName, port }: TargetRef,
  gateway: Gateway,
): Dangling | undefined {
  const all = gateway.spec?.listeners ?? [];
  const named = all.filter((listener) => !sectionName || listener.name === sectionName);
  const listeners = named.filter((listener) => !port || listener.port === port);
  if (listeners.some((listener) => admits(context, gateway, listener, route.namespace))) return undefined;
  if (listeners.length > 0)
    return {
      message: say`the allowedRoutes of Gateway ${name} exclude namespace ${route.namespace}`,
      facts: [],
      miss: "near",
    };

  const wanted = [sectionName, port].filter(Boolean).join(":");
  const choices = formatList(all.map((listener) => `${listener.name}:${listener.port}`));
  return {
    message: say`Gateway ${name} has no listener ${wanted}`,
    facts: [say`its listeners are: ${choices || "<none>"}`],
    miss: "near",
  };
}

function parentReference(route: NamedObject, parent: TargetRef, field: string): NameReference[] {
  const { kind = "Gateway", namespace, name } = parent;
  if (!isGatewayRef(parent) || !name) return [];
  return [
    {
      kind,
      namespace,
      name,
      field,
      verify: (context, gateway) => findMissingListener(context, route, parent, gateway),
    },
  ];
}

export function ofRoute({ ref, object }: CheckSubject<GatewayRoute>): NameReference[] {
  const { parentRefs = [], rules = [] } = object.spec ?? {};
  const parents = parentRefs.flatMap((parent, i) => parentReference(ref, parent, `spec.parentRefs[${i}]`));
  const backends = rules.flatMap(({ backendRefs = [] }, i) =>
    backendRefs.flatMap((backend, j) => coreReference(ref, "Service", backend, `spec.rules[${i}].backendRefs[${j}]`)),
  );
  return [...parents, ...backends];
}

export function ofGateway({ ref, object }: CheckSubject<Gateway>): NameReference[] {
  if (requestsCertificates(object)) return [];
  const terminating = object.spec?.listeners?.filter(({ tls }) => tls?.mode !== "Passthrough") ?? [];
  return terminating.flatMap(({ name, tls: { certificateRefs = [] } = {} }) =>
    certificateRefs.flatMap((secret, i) =>
      coreReference(ref, "Secret", secret, `spec.listeners[${name}].tls.certificateRefs[${i}]`),
    ),
  );
}
