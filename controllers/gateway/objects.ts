/** Reads the Gateway API's objects from informers. Any of its CRDs may be missing, or of another version. */

import {
  GATEWAY_GROUP,
  type Gateway,
  type GatewayClass,
  type GatewayRoute,
  type ReferenceGrant,
} from "../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Secret, Service } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { keyOf, NAMESPACES, SECRETS, SERVICES } from "../../client/api.js";
import type { Informer, Informers } from "../../client/client.js";
import type { ServedResource, ServedResources } from "../runtime/served-resources.js";
import { gatewayParentsOf, targetKey } from "./routes.js";
import type { GatewayLookup } from "./types.js";

/** A CRD without the project's schema admits objects of any shape, and an index function must not throw. */
const tolerant =
  <T>(keysOf: (object: T) => readonly string[] | undefined) =>
  (object: ApiObject): string[] =>
    unlessThrows(() => [...new Set(keysOf(object as T))]) ?? [];

export const parentKeysOf = tolerant<GatewayRoute>((route) => {
  // One malformed route must not fail the plan of its Gateway.
  const isWellFormed = [route.spec?.rules, route.spec?.hostnames].every((list = []) => Array.isArray(list));
  return isWellFormed ? gatewayParentsOf(route).map((parent) => targetKey(route, parent)) : [];
});

/** A target is indexed by its key, and by its namespace for the changes of ReferenceGrants. */
const withNamespace = (key: string): string[] => [key, key.split("/")[0]];

const INDEXES = {
  class: tolerant<Gateway>(({ spec }) => [spec?.gatewayClassName ?? ""]),
  // Gateways without an address have the key "".
  address: tolerant<Gateway>(({ status }) => [status?.addresses?.[0]?.value ?? ""]),
  certificate: tolerant<Gateway>((gateway) =>
    gateway.spec?.listeners
      ?.flatMap(({ tls }) => tls?.certificateRefs ?? [])
      .flatMap((ref) => withNamespace(targetKey(gateway, ref))),
  ),
  parent: parentKeysOf,
  backend: tolerant<GatewayRoute>((route) =>
    route.spec?.rules
      ?.flatMap(({ backendRefs = [] }) => backendRefs)
      .flatMap((ref) => withNamespace(targetKey(route, ref))),
  ),
  hostname: tolerant<GatewayRoute>((route) => {
    const hostnames = route.spec?.hostnames?.length ? route.spec.hostnames : [""];
    return parentKeysOf(route).flatMap((parent) => hostnames.map((hostname) => `${parent} ${hostname}`));
  }),
};

export type GatewayIndex = keyof typeof INDEXES;

export const externalIPsOf = ({ spec, status }: Service): string[] => [
  ...(spec.externalIPs ?? []),
  ...(status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []),
];

export class GatewayObjects implements GatewayLookup {
  constructor(
    private readonly informers: Informers,
    readonly served: ServedResources,
    readonly extraClasses: readonly string[],
  ) {}

  resource(kind: string): ServedResource | undefined {
    return this.served.list().find((other) => other.kind === kind && other.group === GATEWAY_GROUP);
  }

  informer<T extends ApiObject>(kind: string): Informer<T> | undefined {
    const resource = this.resource(kind);
    return resource && this.informers.informer<T>(resource);
  }

  byIndex<T extends ApiObject>(kind: string, index: GatewayIndex, key: string): readonly T[] {
    const informer = this.informer<T>(kind);
    informer?.addIndex(`gateway/${index}`, INDEXES[index]);
    return informer?.byIndex(`gateway/${index}`, key) ?? [];
  }

  gatewayClass(name: string): GatewayClass | undefined {
    return this.informer("GatewayClass")?.get("", name);
  }

  gateway(namespace: string, name: string): Gateway | undefined {
    return this.informer("Gateway")?.get(namespace, name);
  }

  routesOf(gateway: Gateway): readonly GatewayRoute[] {
    return this.byIndex("HTTPRoute", "parent", keyOf(gateway));
  }

  /** Those of `routesOf` that list exactly this hostname, or none if it is "". */
  routesWithHostname(gateway: Gateway, hostname: string): readonly GatewayRoute[] {
    return this.byIndex("HTTPRoute", "hostname", `${keyOf(gateway)} ${hostname}`);
  }

  grants(namespace: string): readonly ReferenceGrant[] {
    return this.informer("ReferenceGrant")?.list(namespace) ?? [];
  }

  namespace(name: string): ApiObject | undefined {
    return this.informers.informer(NAMESPACES).get("", name);
  }

  service(namespace: string, name: string): Service | undefined {
    return this.informers.informer(SERVICES).get(namespace, name);
  }

  secret(namespace: string, name: string): Secret | undefined {
    return this.informers.informer(SECRETS).get(namespace, name);
  }

  isAddressTaken(address: string, gateway: Gateway): boolean {
    const services = this.informers.informer(SERVICES);
    services.addIndex("gateway/address", externalIPsOf);
    return (
      services.byIndex("gateway/address", address).length > 0 ||
      this.byIndex("Gateway", "address", address).some((other) => keyOf(other) !== keyOf(gateway))
    );
  }
}
