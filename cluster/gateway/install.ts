/** Creates the objects of the `gatewayApi` option, unless they exist. */

import { GATEWAY_CLASS, GATEWAY_CONTROLLER, GATEWAY_GROUP, type GatewayClass } from "../../api/kinds/gateway-api.js";
import { apiVersionOf, storageKey } from "../../api/kinds/kind.js";
import { createClient } from "../../client/index.js";
import type { Services } from "../../server/pipeline/contracts/types.js";
import { seedDefinitions } from "../built-in-objects/seed-definitions.js";

/** Written by scripts/generate-gateway-api.mjs. The build copies it, so that the bundle does not grow. */
const FILE = "./generated/gateway-api.json";

export const installDefinitions = (services: Services, isProvided: (name: string) => boolean): Promise<void> =>
  seedDefinitions(services, new URL(FILE, import.meta.url), isProvided);

/** Does nothing if GatewayClasses are not served yet. */
export async function installClass(services: Services): Promise<void> {
  const kind = services.kinds.stored.find((other) => other.group === GATEWAY_GROUP && other.kind === "GatewayClass");
  if (!kind || services.store.get(storageKey(kind, "", GATEWAY_CLASS))) return;
  const client = createClient(services, "system:apiserver", "mockube", { isBootstrap: true });
  await client.resource<GatewayClass>(kind).create("", {
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    metadata: { name: GATEWAY_CLASS },
    spec: { controllerName: GATEWAY_CONTROLLER },
  });
}
