import { errorMessage } from "../../client/errors.js";
import { createHostAccess } from "../host-access/index.js";
import { parsePublishedListener } from "../options/gateway-ports.js";
import type { ControlPlane } from "../plane/types.js";

/** Opens the ports of the `publishGateway` option. Each connection looks up its Gateway, which need not exist yet. */
export async function publishGateways(plane: ControlPlane): Promise<void> {
  const { config } = plane;
  const { gateways } = plane.components;
  const { listen } = createHostAccess(plane);
  // A start that fails does not call `beginStop`, which closes the ports.
  plane.lifecycle.shutdown.add(() => plane.lifecycle.beginStop());
  for (const [text, localPort] of Object.entries(config.options.publishGateway ?? {})) {
    const listener = parsePublishedListener(text);
    if (!gateways || !listener) continue;
    const connect = () =>
      gateways.dialListener(listener.namespace, listener.name, listener.port).catch((error) => {
        config.log.warn({}, `a connection to port ${localPort} was reset: ${errorMessage(error)}`);
        throw error;
      });
    await listen(text, connect, Number(localPort));
  }
}
