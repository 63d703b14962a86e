import type { ApiObject } from "../../api/kinds/object.js";
import type { Endpoints, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES, ENDPOINTS, keyOf, SERVICES, splitKey } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNamespaceTerminating, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { MIRRORING_CONTROLLER_NAME, planMirror } from "./mirror-plan.js";
import { MANAGED_BY, serviceKeyOf, sliceNeedsSync } from "./slices.js";

const BY_SERVICE = "endpointslicemirroring/service";

const isManaged = (slice: EndpointSlice): boolean => slice.metadata.labels?.[MANAGED_BY] === MIRRORING_CONTROLLER_NAME;

/** Endpoints are mirrored unless they have the skip-mirror label or are a legacy leader election record. */
const shouldMirror = (endpoints: Endpoints): boolean =>
  endpoints.metadata.labels?.["endpointslice.kubernetes.io/skip-mirror"] !== "true" &&
  endpoints.metadata.annotations?.["control-plane.alpha.kubernetes.io/leader"] === undefined;

/**
 * Mirrors the Endpoints of Services without a selector into EndpointSlices. Source:
 * pkg/controller/endpointslicemirroring.
 */
export const endpointSliceMirroringController: Controller = {
  name: "endpointslice-mirroring-controller",
  start(ctx) {
    const user = "system:serviceaccount:kube-system:endpointslicemirroring-controller";
    const client = ctx.client.as(user, "kube-controller-manager").resource(ENDPOINT_SLICES);
    const recorder = ctx.recorder("endpoint-slice-mirroring-controller");
    const services: Informer<Service> = ctx.informers.informer(SERVICES);
    const endpoints: Informer<Endpoints> = ctx.informers.informer(ENDPOINTS);
    const slices: Informer<EndpointSlice> = ctx.informers.informer(ENDPOINT_SLICES);
    slices.addIndex(BY_SERVICE, (slice) => (isManaged(slice) ? [serviceKeyOf(slice)] : []));

    const reconcile = async (key: string): Promise<void> => {
      const { namespace, name } = splitKey(key);
      const source = endpoints.get(namespace, name);
      const service = services.get(namespace, name);
      const existing = slices.byIndex(BY_SERVICE, key).filter((slice) => !slice.metadata.deletionTimestamp);
      const needsMirror = source && shouldMirror(source) && service && !service.spec?.selector;
      // Without a source, the plan deletes all existing slices.
      const plan = planMirror(needsMirror ? source : undefined, existing);

      const involvedObject = {
        apiVersion: "v1",
        kind: "Endpoints",
        ...(source ?? { metadata: { namespace, name } }),
      };
      for (const [reason, message] of plan.warnings) recorder.event(involvedObject, "Warning", reason, message);

      const slicesToCreate = source?.metadata.deletionTimestamp ? [] : plan.create;
      await Promise.all([
        ...slicesToCreate.map((slice) => client.create(namespace, slice)),
        ...plan.update.map((slice) => client.update(namespace, slice)),
        ...plan.delete.map((slice) =>
          client.delete(namespace, slice.metadata.name ?? "").catch(ignoreErrors(isNotFound)),
        ),
      ]).catch(ignoreErrors(isNamespaceTerminating));
    };
    const queue = createWorkQueue(ctx, { name: "endpointslice-mirroring-controller", workers: 5, reconcile });

    const onServiceChange = (service: Service): void => {
      if (endpoints.get(service.metadata.namespace ?? "", service.metadata.name ?? "")) queue.add(keyOf(service));
    };
    const onSliceChange = (slice: EndpointSlice): void => {
      if (isManaged(slice)) queue.add(serviceKeyOf(slice));
    };
    // The Endpoints of a Service with a selector are not mirrored. They need a reconcile only if old mirrored slices
    // remain to be deleted.
    const onEndpointsChange = (object: ApiObject): void => {
      const service = services.get(object.metadata.namespace ?? "", object.metadata.name ?? "");
      if (!service?.spec?.selector || slices.byIndex(BY_SERVICE, keyOf(object)).length > 0) queue.add(keyOf(object));
    };

    const cleanups = [
      services.handle({
        canWait: true,
        add: onServiceChange,
        update: (service, old) => {
          const hasSelector = service.spec?.selector !== undefined;
          const hadSelector = old.spec?.selector !== undefined;
          if (hasSelector !== hadSelector) onServiceChange(service);
        },
        delete: onServiceChange,
      }),
      endpoints.handle({
        canWait: true,
        add: onEndpointsChange,
        update: onEndpointsChange,
        delete: (endpoints) => queue.add(keyOf(endpoints)),
      }),
      slices.handle({
        update: (slice, old) => {
          if (!sliceNeedsSync(slice, old)) return;
          onSliceChange(old);
          onSliceChange(slice);
        },
        delete: onSliceChange,
      }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};
