import { SERVICES } from "../../../api/kinds/resources.js";
import type { Service } from "../../../api/kinds/schema/api/core.v1.js";
import { keyOf, splitKey } from "../../../client/api.js";
import type { Controller } from "../../../client/controller/types.js";
import { createEventSeriesRecorder } from "../../../client/events/series.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import type { PortRange } from "../../../server/pipeline/resources/node-ports.js";

const NAME = "portallocator-repair-controller";
const INTERVAL_MS = 3 * 60_000;

function portsOutOfRange({ spec }: Service, [first, last]: PortRange): number[] {
  const ports = [...(spec?.ports ?? []).map(({ nodePort }) => nodePort), spec?.healthCheckNodePort];
  return [...new Set(ports.flatMap((port) => (port && (port < first || port > last) ? [port] : [])))];
}

/**
 * Reports the node ports that lie outside the range, which happens when a cluster restarts with another range. Upstream
 * also repairs its record of allocated ports, but here the Services themselves are that record. Source:
 * pkg/registry/core/service/portallocator/controller.
 */
export const createNodePortReporter = (range: PortRange): Controller => ({
  name: NAME,
  start(ctx) {
    const services = ctx.informers.informer(SERVICES);
    const recordEvent = createEventSeriesRecorder(ctx, ctx.client.as("system:apiserver", "kube-apiserver"), NAME);
    const queue = createWorkQueue(ctx, {
      name: NAME,
      async reconcile(key) {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        if (!service) return;
        const ports = portsOutOfRange(service, range);
        for (const port of ports) {
          const note = `Port ${port} is not within the port range ${range.join("-")}; please recreate service`;
          recordEvent(service, "Warning", "PortOutOfRange", "PortAllocation", note);
        }
        return ports.length > 0 ? { requeueAfterMs: INTERVAL_MS, periodic: "periodic" } : undefined;
      },
    });
    const add = (service: Service): void => {
      if (portsOutOfRange(service, range).length > 0) queue.add(keyOf(service));
    };
    return toRunningController(services.handle({ canWait: true, add }), queue.stop, recordEvent.stop);
  },
});
