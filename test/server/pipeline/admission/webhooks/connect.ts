import type { VerbResponse } from "../../../../../server/pipeline/contracts/types.js";
import type { TestPipeline } from "../../test-pipeline.js";

/** Sends a POST to an action subresource such as binding or eviction. */
export function connect(pipeline: TestPipeline, path: string, body: object): Promise<VerbResponse> {
  const target = pipeline.target(path);
  const handler = pipeline.services.resourceHooks.get(`${target.kind.group}/${target.kind.resource}`)?.connect?.[
    target.subresource
  ];
  if (!handler) throw new Error(`nobody answers ${path}`);
  return handler({ metadata: { name: target.name }, ...body }, target, pipeline.ctx(), pipeline.services);
}
