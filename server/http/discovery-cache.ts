/** Keeps the discovery documents, which every client asks for when it starts, until the kinds change. */
import { createHash } from "node:crypto";
import type { ApiGroup } from "../../api/kinds/groups.js";
import type { Kind } from "../../api/kinds/kind.js";
import { goJson } from "../../api/machinery/go-json.js";
import { memoize } from "../../api/machinery/memoize.js";
import { aggregateDiscovery, resourceList } from "./discovery.js";

interface AggregatedDocument {
  readonly document: object;
  readonly etag: string;
}

class DiscoveryDocuments {
  readonly #resourceLists = new Map<string, object>();
  /** The latest document of `/api` and of `/apis`. `inputs` describes the part of it that APIServices decide. */
  readonly #aggregated = new Map<string, AggregatedDocument & { readonly inputs: string }>();

  constructor(private readonly kinds: readonly Kind[]) {}

  /** The group must have this version. */
  resourceList(group: string, version: string): object {
    return this.#resourceLists.getOrInsertComputed(`${group}/${version}`, () => {
      const kinds = this.kinds.filter((kind) => kind.group === group && kind.version === version);
      return resourceList(group, version, kinds);
    });
  }

  aggregated(root: string, groups: readonly ApiGroup[], remote: ReadonlyMap<string, object>): AggregatedDocument {
    const inputs = JSON.stringify([groups, [...remote]]);
    const cached = this.#aggregated.get(root);
    if (cached?.inputs === inputs) return cached;

    const document = aggregateDiscovery(groups, this.kinds, remote);
    // The ETag is the hash of Go's JSON encoding, whatever the response's media type. Source: apiserver
    // pkg/endpoints/discovery/aggregated ServeHTTPWithETag.
    const { metadata, items } = document;
    const hash = createHash("sha512").update(goJson({ metadata, items })).digest("hex");
    const built = { inputs, document, etag: `"${hash.toUpperCase()}"` };
    this.#aggregated.set(root, built);
    return built;
  }
}

/** A catalogue replaces its array of kinds at each change. Clusters that share the array share the documents. */
export const documentsOf = memoize((kinds: readonly Kind[]) => new DiscoveryDocuments(kinds), new WeakMap());
