/** Writes the status of the Gateway API's objects. The proxy in `cluster/gateway` applies the same rules. */

import { ROUTE_KINDS } from "../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { BUDGETS } from "../../api/machinery/budgets.js";
import { keyOf, NAMESPACES, SECRETS, SERVICES, splitKey } from "../../client/api.js";
import { CHANGES_ONLY, type InformerHandler } from "../../client/client.js";
import type { Controller, ControllerContext, WorkQueue } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { externalIPsOf, type GatewayIndex, type GatewayObjects, parentKeysOf } from "./objects.js";
import { planClassStatus, planGatewayStatus, planRouteStatus, STATUS_MANAGER } from "./plan.js";
import type { GatewayLookup } from "./types.js";

const NAME = "gateway-controller";
/** Counting reads all routes of a Gateway, so this queue holds it back until a burst of changes has ended. */
const ROUTE_COUNTS = "gateway-route-counts";
const WATCHED_KINDS = ["GatewayClass", "Gateway", "ReferenceGrant", ...ROUTE_KINDS];

type GatewayStatusPlanner = (lookup: GatewayLookup, object: ApiObject, now: string) => object | undefined;

function createStatusQueue(
  ctx: ControllerContext,
  objects: GatewayObjects,
  kind: string,
  plan: GatewayStatusPlanner,
): WorkQueue {
  const client = ctx.client.as(`system:serviceaccount:kube-system:${NAME}`, STATUS_MANAGER);
  const withStatus = (object: ApiObject & { readonly status?: object }) => {
    const status = plan(objects, object, formatTimestamp(ctx.clock.now()));
    return !status || semanticEqual(status, object.status) ? undefined : { ...object, status };
  };
  return createWorkQueue(ctx, {
    name: kind.toLowerCase(),
    // Gateways take turns, so that each sees the addresses of the others.
    workers: kind === "Gateway" ? 1 : 8,
    async reconcile(key) {
      const { namespace, name } = splitKey(key);
      const resource = objects.resource(kind);
      const object = objects.informer(kind)?.get(namespace, name);
      const updated = object && withStatus(object);
      if (!resource || !updated) return;
      const change = (current: ApiObject) => (current === object ? updated : withStatus(current));
      await client
        .resource(resource)
        .modify(namespace, name, change, { subresource: "status" })
        .catch(ignoreErrors(isNotFound));
    },
  });
}

/** Calls `changed` for every change. `old` is set only for an update. */
const onChange = <T extends ApiObject>(changed: (object: T, old?: T) => void): InformerHandler<T> => ({
  add: (object) => changed(object),
  update: changed,
  delete: (object) => changed(object),
});

const isSameSpec = ({ metadata }: ApiObject, old: ApiObject | undefined): boolean =>
  metadata.generation === old?.metadata.generation;

/** Enqueues all objects, and then those that a change affects. Returns the functions that stop it. */
function watchDependencies(
  { informers }: ControllerContext,
  objects: GatewayObjects,
  enqueue: (kind: string, key: string) => void,
): (() => void)[] {
  const enqueueBy = (kinds: readonly string[], index: GatewayIndex, key = ""): void => {
    for (const kind of kinds) for (const object of objects.byIndex(kind, index, key)) enqueue(kind, keyOf(object));
  };
  const onGateway = (gateway: ApiObject, old?: ApiObject): void => {
    enqueue("Gateway", keyOf(gateway));
    // An address may have become free.
    enqueueBy(["Gateway"], "address", "");
    if (!isSameSpec(gateway, old)) enqueueBy(ROUTE_KINDS, "parent", keyOf(gateway));
  };
  const onClass = (gatewayClass: ApiObject): void => {
    enqueue("GatewayClass", keyOf(gatewayClass));
    for (const gateway of objects.byIndex("Gateway", "class", gatewayClass.metadata.name ?? "")) onGateway(gateway);
  };
  const onRoute = (route: ApiObject, old?: ApiObject): void => {
    enqueue(route.kind ?? "", keyOf(route));
    if (isSameSpec(route, old)) return;
    for (const key of [route, old ?? route].flatMap(parentKeysOf)) enqueue(ROUTE_COUNTS, key);
  };
  const onGrant = ({ metadata }: ApiObject): void => {
    enqueueBy(["Gateway"], "certificate", metadata.namespace);
    enqueueBy(ROUTE_KINDS, "backend", metadata.namespace);
  };
  const watch = (kind: string, changed: typeof onRoute) => objects.informer(kind)?.handle(onChange(changed)) ?? [];

  return [
    watch("GatewayClass", onClass),
    watch("Gateway", onGateway),
    watch("ReferenceGrant", onGrant),
    ...ROUTE_KINDS.map((kind) => watch(kind, onRoute)),
    informers.informer(SECRETS).handle(
      onChange((secret) => enqueueBy(["Gateway"], "certificate", keyOf(secret))),
      CHANGES_ONLY,
    ),
    informers.informer(SERVICES).handle(
      onChange((service) => {
        enqueueBy(ROUTE_KINDS, "backend", keyOf(service));
        for (const address of ["", ...externalIPsOf(service)]) enqueueBy(["Gateway"], "address", address);
      }),
      CHANGES_ONLY,
    ),
    informers.informer(NAMESPACES).handle({
      update({ metadata }) {
        for (const route of objects.informer("HTTPRoute")?.list(metadata.name) ?? []) onRoute(route);
      },
    }),
  ].flat();
}

export const createGatewayController = (objects: GatewayObjects): Controller => ({
  name: NAME,
  start(ctx) {
    const planners: [string, GatewayStatusPlanner][] = [
      ["GatewayClass", planClassStatus],
      ["Gateway", planGatewayStatus],
      ...ROUTE_KINDS.map((kind): [string, GatewayStatusPlanner] => [kind, planRouteStatus]),
    ];
    const queues = new Map(planners.map(([kind, plan]) => [kind, createStatusQueue(ctx, objects, kind, plan)]));
    const recount = async (key: string) => void queues.get("Gateway")?.add(key);
    queues.set(
      ROUTE_COUNTS,
      createWorkQueue(ctx, { name: ROUTE_COUNTS, workers: 8, batchDelayTasks: 2 * BUDGETS.batch, reconcile: recount }),
    );

    let watched: readonly unknown[] = [];
    let watches = toRunningController();
    // An informer ends with its CRD, and a new CRD gets a new one.
    const followDefinitions = (): void => {
      const current = WATCHED_KINDS.map((kind) => objects.informer(kind));
      if (current.every((informer, i) => informer === watched[i])) return;
      watched = current;
      watches.stop();
      watches = toRunningController(...watchDependencies(ctx, objects, (kind, key) => queues.get(kind)?.add(key)));
    };
    const unsubscribe = objects.served.onChange?.(followDefinitions);
    followDefinitions();
    return toRunningController(
      () => unsubscribe?.(),
      () => watches.stop(),
      ...[...queues.values()].map(({ stop }) => stop),
    );
  },
});
