import type { VerbResponse } from "../../../../../server/pipeline/types.js";
import type { World } from "../../world.js";

/** Sends a POST to an action subresource such as binding or eviction. */
export function connect(made: World, path: string, body: object): Promise<VerbResponse> {
  const target = made.target(path);
  const handler = made.services.resourceHooks.get(`${target.kind.group}/${target.kind.resource}`)?.connect?.[
    target.subresource
  ];
  if (!handler) throw new Error(`nobody answers ${path}`);
  return handler({ metadata: { name: target.name }, ...body }, target, made.ctx(), made.services);
}
