import { setImmediate } from "node:timers/promises";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { Kind } from "../../api/kinds/kind.js";
import type { Aggregator } from "../aggregation/index.js";
import type { AggregatedOpenApi } from "../aggregation/openapi.js";
import { pageNotFound } from "../transport/plain-text.js";
import type { NonResourceHandler } from "./non-resource-request.js";
import type { createOpenApiDocuments, OpenApiDocuments } from "./openapi/documents.js";
import type { RenderedDocument } from "./openapi/rendered.js";

/** A cached v2 document that includes aggregated APIs, with the inputs that it was merged from. */
interface MergedOpenApi {
  readonly local: RenderedDocument;
  readonly aggregated: readonly AggregatedOpenApi[];
  readonly document: Promise<RenderedDocument>;
}

/**
 * Caches documents by the array of kinds, compared by reference. Clusters that share the array, such as forks, share
 * the documents.
 */
const documentsByKinds = new WeakMap<readonly Kind[], OpenApiDocuments>();

const sameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i]);

/** The current OpenAPI documents of one server. */
class ServerOpenApiCache {
  private local: OpenApiDocuments | undefined;
  private merged: MergedOpenApi | undefined;

  /** Returns the documents of the server's own kinds. `create` is a parameter because its module is loaded lazily. */
  localDocuments({ all, release }: KindCatalogue, create: typeof createOpenApiDocuments): OpenApiDocuments {
    this.local = documentsByKinds.get(all) ?? create(all, { previous: this.local, release });
    documentsByKinds.set(all, this.local);
    return this.local;
  }

  /** Merges aggregated APIs into the local v2 document. The result is reused until an input changes. */
  withAggregatedApis(local: RenderedDocument, aggregated: readonly AggregatedOpenApi[]): Promise<RenderedDocument> {
    if (aggregated.length === 0) return Promise.resolve(local);
    if (this.merged?.local !== local || !sameItems(this.merged.aggregated, aggregated))
      this.merged = { local, aggregated, document: merge(local, aggregated) };
    return this.merged.document;
  }
}

/**
 * Serves /openapi/v2 and /openapi/v3, including aggregated APIs. The generator is loaded on the first request. When
 * kinds change, only the affected documents are rebuilt.
 */
export function openApiHandler(
  kinds: KindCatalogue,
  aggregator?: Pick<Aggregator, "openApiDocuments" | "serve">,
  isLean = false,
): NonResourceHandler {
  const cache = new ServerOpenApiCache();
  return async (call) => {
    const [, version] = call.parts;
    const { pathname, reply } = call;
    const isOpenApiPath = version === "v2" ? pathname === "/openapi/v2" : version === "v3";
    if (!isOpenApiPath) return pageNotFound(reply);

    const [generator, { serveIndex, serveV2, serveV3 }] = await Promise.all([
      import("./openapi/documents.js"),
      import("./openapi/serve.js"),
    ]);
    const aggregated = await Promise.all(aggregator?.openApiDocuments() ?? []);
    const documents = cache.localDocuments(kinds, generator.createOpenApiDocuments);
    if (version === "v2") return serveV2(() => cache.withAggregatedApis(documents.v2(), aggregated), call);
    if (pathname === "/openapi/v3")
      return serveIndex(documents, new Map(aggregated.flatMap(({ urls }) => [...urls])), call);

    const name = pathname.slice("/openapi/v3/".length);
    // A local document takes precedence over an aggregated API's document of the same name.
    const other = documents.v3(name) ? undefined : aggregated.find(({ urls }) => urls.has(name));
    if (other) return aggregator?.serve(other.group, other.version, call);
    serveV3(documents, name, call, isLean);
  };
}

async function merge(local: RenderedDocument, others: readonly AggregatedOpenApi[]): Promise<RenderedDocument> {
  const [{ mergeDocuments }, { renderV2 }] = await Promise.all([
    import("./openapi/merge.js"),
    import("./openapi/documents.js"),
  ]);
  let document = JSON.parse(local.json.toString()) as Record<string, unknown>;
  for (const { group, version, v2 } of others) {
    const other = await v2();
    if (other) document = mergeDocuments(document, other, `/apis/${group}/${version}/`);
    // Merging a document is slow, so yield to other requests.
    await setImmediate();
  }
  return renderV2(document, new Date());
}
