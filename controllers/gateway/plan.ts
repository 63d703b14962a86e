/**
 * Computes the status of GatewayClasses, Gateways and routes. Each function returns undefined for an object that
 * mockube leaves alone. `now` is an RFC 3339 timestamp.
 */

import {
  findParentStatus,
  GATEWAY_CONTROLLER,
  GATEWAY_GROUP,
  type Gateway,
  type GatewayClass,
  type GatewayListenerStatus,
  type GatewayRoute,
  PROGRAMMED_MESSAGE,
  type RouteParentStatus,
  type TargetRef,
} from "../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import { DOCUMENTATION_NETWORKS, hostAddressesOf } from "../runtime/external-addresses.js";
import { allowsHttpRoutes, type ListenerPlan, planListener } from "./listeners.js";
import { checkBackendRef, formatGroupKind } from "./references.js";
import {
  attachedListeners,
  attachRoute,
  checkExtensionRefs,
  gatewayParentsOf,
  listUnsupportedRules,
} from "./routes.js";
import type { GatewayLookup, GatewayProblem } from "./types.js";

/** Sorted, as the API requires. The conformance suite runs the tests of each feature that is listed here. */
const SUPPORTED_FEATURES = [
  "Gateway",
  "GatewayAddressEmpty",
  "GatewayHTTPListenerIsolation",
  "GatewayPort8080",
  "GatewayRouteHostnameIntersectionPrecedence",
  "HTTPRoute",
  "HTTPRoute303RedirectStatusCode",
  "HTTPRoute307RedirectStatusCode",
  "HTTPRoute308RedirectStatusCode",
  "HTTPRouteBackendProtocolWebSocket",
  "HTTPRouteBackendRequestHeaderModification",
  "HTTPRouteBackendTimeout",
  "HTTPRouteBackendURLRewrite",
  "HTTPRouteDestinationPortMatching",
  "HTTPRouteHostRewrite",
  "HTTPRouteMethodMatching",
  "HTTPRouteNamedRouteRule",
  "HTTPRouteParentRefPort",
  "HTTPRoutePathRedirect",
  "HTTPRoutePathRewrite",
  "HTTPRoutePortRedirect",
  "HTTPRouteQueryParamMatching",
  "HTTPRouteRequestTimeout",
  "HTTPRouteResponseHeaderModification",
  "HTTPRouteSchemeRedirect",
  "ReferenceGrant",
];

/** Load balancers begin with the other network. If one does take a Gateway's address, the Gateway gets a new one. */
const ADDRESS_POOL = hostAddressesOf(DOCUMENTATION_NETWORKS.toReversed());

export const STATUS_MANAGER = "mockube-gateway-controller";

interface OwnedFields {
  readonly [key: string]: OwnedFields | undefined;
}

/** The conditions that mockube owns, by type. An undefined one is removed. */
type OwnConditions = Readonly<Record<string, Pick<Condition, "status" | "reason" | "message"> | undefined>>;

const trueUnless = (problem: GatewayProblem | undefined, reason: string, message = "") =>
  problem ? { status: "False", ...problem } : { status: "True", reason, message };

/** Sets mockube's conditions, and keeps those of other types. */
function mergeConditions(
  { metadata }: ApiObject,
  existing: readonly Condition[] | undefined,
  own: OwnConditions,
  now: string,
): Condition[] {
  const updated = Object.entries(own).flatMap(([type, condition]) => {
    if (!condition) return [];
    const same = existing?.find((other) => other.type === type && other.status === condition.status);
    const lastTransitionTime = same?.lastTransitionTime ?? now;
    return { type, ...condition, observedGeneration: metadata.generation, lastTransitionTime };
  });
  return [...updated, ...(existing ?? []).filter(({ type }) => !Object.hasOwn(own, type))];
}

/** An extra class need not exist, because its controller's installer would have created it. */
export const servesClass = (lookup: GatewayLookup, name = ""): boolean =>
  lookup.extraClasses.includes(name) || lookup.gatewayClass(name)?.spec?.controllerName === GATEWAY_CONTROLLER;

const EXTRA_CLASS_MESSAGE =
  "mockube stands in for this class's controller, and ignores parameters and requested addresses";

const checkParameters = (ref: TargetRef | undefined): GatewayProblem | undefined =>
  ref && { reason: "InvalidParameters", message: `mockube supports no parameters of kind ${formatGroupKind(ref)}` };

export function planClassStatus(lookup: GatewayLookup, object: GatewayClass, now: string): GatewayClass["status"] {
  const { name = "" } = object.metadata;
  if (!servesClass(lookup, name)) return undefined;
  const Accepted = lookup.extraClasses.includes(name)
    ? trueUnless(undefined, "Accepted", EXTRA_CLASS_MESSAGE)
    : trueUnless(checkParameters(object.spec?.parametersRef), "Accepted");
  return {
    conditions: mergeConditions(object, object.status?.conditions, { Accepted }, now),
    supportedFeatures: SUPPORTED_FEATURES.map((feature) => ({ name: feature })),
  };
}

function checkInfrastructure(lookup: GatewayLookup, { spec = {} }: Gateway): GatewayProblem | undefined {
  const address = spec.addresses?.find(({ type = "IPAddress" }) => type !== "IPAddress");
  if (address)
    return { reason: "UnsupportedAddress", message: `mockube supports no addresses of type ${address.type}` };
  const gatewayClass = lookup.gatewayClass(spec.gatewayClassName ?? "");
  return checkParameters(spec.infrastructure?.parametersRef ?? gatewayClass?.spec?.parametersRef);
}

function assignAddress(
  lookup: GatewayLookup,
  gateway: Gateway,
  isExtraClass: boolean,
): { readonly address?: string; readonly problem?: GatewayProblem } {
  const isUsable = (ip: string): boolean => ADDRESS_POOL.includes(ip) && !lookup.isAddressTaken(ip, gateway);
  const requested = isExtraClass ? [] : (gateway.spec?.addresses ?? []).flatMap(({ value }) => value || []);
  if (requested.length === 0) {
    const address = [gateway.status?.addresses?.[0]?.value ?? "", ...ADDRESS_POOL].find(isUsable);
    const message = `all ${ADDRESS_POOL.length} addresses are in use`;
    return address ? { address } : { problem: { reason: "AddressNotAssigned", message } };
  }
  if (requested.length === 1 && isUsable(requested[0])) return { address: requested[0] };
  const ranges = DOCUMENTATION_NETWORKS.map((network) => `${network}.0/24`).join(" or ");
  const message = `mockube can assign one unused address in ${ranges}, but not ${requested.join(", ")}`;
  return { problem: { reason: "AddressNotUsable", message } };
}

const asInvalid = (problem: GatewayProblem | undefined) => problem && { ...problem, reason: "Invalid" };

function listenerConditions(listener: ListenerPlan, gatewayFailure: GatewayProblem | undefined): OwnConditions {
  const { rejection, unresolved, failure = gatewayFailure } = listener;
  return {
    Accepted: trueUnless(rejection, "Accepted"),
    ResolvedRefs: trueUnless(unresolved, "ResolvedRefs"),
    Programmed: trueUnless(asInvalid(failure), "Programmed"),
    Conflicted: rejection?.reason === "ProtocolConflict" ? { status: "True", ...rejection } : undefined,
  };
}

function describeInvalidListeners(listeners: readonly ListenerPlan[]): GatewayProblem | undefined {
  const failures = listeners.flatMap(({ name, failure }) => (failure ? `listener ${name}: ${failure.message}` : []));
  return failures.length > 0 ? { reason: "ListenersNotValid", message: failures.join("; ") } : undefined;
}

/** Whether mockube has written the current status. A failure's message does not say so, but its field manager does. */
function hasOwnStatus({ metadata, status }: Gateway): boolean {
  const programmed = status?.conditions?.find(({ type }) => type === "Programmed");
  if (programmed?.status !== "False") return programmed?.message === PROGRAMMED_MESSAGE;
  return (metadata.managedFields ?? []).some(({ manager, fieldsV1 }) => {
    const conditions = (fieldsV1 as OwnedFields | undefined)?.["f:status"]?.["f:conditions"];
    return manager === STATUS_MANAGER && conditions?.['k:{"type":"Programmed"}']?.["f:message"] !== undefined;
  });
}

/** A Gateway that mockube no longer serves gets the CRD's default status back. */
function withdrawStatus(gateway: Gateway, now: string): Gateway["status"] {
  const conditions = gateway.status?.conditions;
  if (!hasOwnStatus(gateway)) return undefined;
  const pending = { status: "Unknown", reason: "Pending", message: "Waiting for controller" };
  return { conditions: mergeConditions(gateway, conditions, { Accepted: pending, Programmed: pending }, now) };
}

export function planGatewayStatus(lookup: GatewayLookup, gateway: Gateway, now: string): Gateway["status"] {
  const { spec: { gatewayClassName = "", listeners = [] } = {}, status } = gateway;
  if (!servesClass(lookup, gatewayClassName)) return withdrawStatus(gateway, now);
  const isExtraClass = lookup.extraClasses.includes(gatewayClassName);
  const plans = listeners.map((listener) => planListener(lookup, gateway, listener));
  const invalid = describeInvalidListeners(plans);

  let rejection = isExtraClass ? undefined : checkInfrastructure(lookup, gateway);
  if (plans.every((listener) => listener.rejection)) rejection ??= invalid;
  const assignment = rejection ? undefined : assignAddress(lookup, gateway, isExtraClass);
  let failure = asInvalid(rejection) ?? assignment?.problem;
  if (plans.every((listener) => listener.failure)) failure ??= asInvalid(invalid);

  const attachments = lookup.routesOf(gateway).map((route) => attachedListeners(lookup, route, gateway));
  const toListenerStatus = (listener: ListenerPlan): GatewayListenerStatus => {
    const existing = status?.listeners?.find(({ name }) => name === listener.name);
    return {
      name: listener.name,
      supportedKinds: allowsHttpRoutes(listener) ? [{ group: GATEWAY_GROUP, kind: "HTTPRoute" }] : [],
      attachedRoutes: attachments.filter((names) => names.includes(listener.name)).length,
      conditions: mergeConditions(gateway, existing?.conditions, listenerConditions(listener, failure), now),
    };
  };
  const { reason, message } = invalid ?? { reason: "Accepted", message: isExtraClass ? EXTRA_CLASS_MESSAGE : "" };
  const own = {
    Accepted: trueUnless(rejection, reason, message),
    Programmed: trueUnless(failure, "Programmed", PROGRAMMED_MESSAGE),
  };
  return {
    ...(assignment?.address && { addresses: [{ type: "IPAddress", value: assignment.address }] }),
    conditions: mergeConditions(gateway, status?.conditions, own, now),
    listeners: plans.map(toListenerStatus),
  };
}

function routeConditions(
  lookup: GatewayLookup,
  route: GatewayRoute,
  parent: TargetRef,
  gateway: Gateway,
): OwnConditions {
  const { problem } = attachRoute(lookup, route, parent, gateway);
  const unresolved = (route.spec?.rules ?? []).flatMap((rule) => [
    ...(rule.backendRefs ?? []).map((backend) => checkBackendRef(lookup, route, backend)),
    checkExtensionRefs(rule),
  ]);
  const dropped = problem ? [] : listUnsupportedRules(route);
  // The specification prescribes the first two words.
  const message = `Dropped Rule ${dropped.join("; ")}`;
  return {
    Accepted: trueUnless(problem, "Accepted"),
    ResolvedRefs: trueUnless(unresolved.find(Boolean), "ResolvedRefs"),
    PartiallyInvalid: dropped.length > 0 ? { status: "True", reason: "UnsupportedValue", message } : undefined,
  };
}

export function planRouteStatus(lookup: GatewayLookup, route: GatewayRoute, now: string): GatewayRoute["status"] {
  const isOwn = ({ controllerName }: RouteParentStatus): boolean => controllerName === GATEWAY_CONTROLLER;
  const existing = route.status?.parents ?? [];
  const unplaced = gatewayParentsOf(route).flatMap((parentRef): RouteParentStatus[] => {
    const gateway = lookup.gateway(parentRef.namespace ?? route.metadata.namespace ?? "", parentRef.name ?? "");
    if (!gateway || !servesClass(lookup, gateway.spec?.gatewayClassName)) return [];
    const previous = findParentStatus(route, parentRef);
    const own = routeConditions(lookup, route, parentRef, gateway);
    const conditions = mergeConditions(route, previous && isOwn(previous) ? previous.conditions : [], own, now);
    return [{ parentRef, controllerName: GATEWAY_CONTROLLER, conditions }];
  });
  if (unplaced.length === 0 && !existing.some(isOwn)) return undefined;
  // Entries keep their places, or two controllers could reorder them for ever.
  const placed = existing.flatMap((entry) => (isOwn(entry) ? (unplaced.shift() ?? []) : entry));
  return { parents: [...placed, ...unplaced] };
}
