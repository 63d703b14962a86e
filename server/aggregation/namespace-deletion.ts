/**
 * When a namespace is deleted, deletes its objects from aggregated API servers. Source:
 * pkg/controller/namespace/deletion/namespaced_resources_deleter.go deleteAllContentForGroupVersionResource.
 */

import { publicMessage } from "../../api/machinery/engine-errors.js";
import { parseJson } from "../codec/json.js";
import type { ProxyTransport } from "../proxy/exchange.js";
import { responseErrorText } from "../webhooks/status.js";
import type { DiscoveredVersion } from "./discovery.js";
import { type AggregatedResponse, send } from "./request.js";

/** The objects that are left in a namespace. Resources are named as in `flunders.wardle.example.com`. */
export interface RemainingAggregatedContent {
  readonly remaining: ReadonlyMap<string, number>;
  readonly errors: readonly string[];
}

interface DeletableResource {
  readonly resource?: string;
  readonly scope?: string;
  readonly verbs?: readonly string[];
}

const bodyOrThrow = ({ status, contentType, body }: AggregatedResponse): Buffer => {
  if (status >= 300) throw new Error(responseErrorText(status, contentType, body.toString()));
  return body;
};

const isDeletable = ({ scope, verbs = [] }: DeletableResource): boolean =>
  scope === "Namespaced" && ["deletecollection", "list"].every((verb) => verbs.includes(verb));

/** Deletes all objects at a collection's path, and returns how many still exist afterwards. */
async function deleteCollection(transport: ProxyTransport, path: string): Promise<number> {
  bodyOrThrow(await send(transport, "DELETE", path, "application/json"));
  const list = bodyOrThrow(await send(transport, "GET", path, "application/json"));
  const { items } = parseJson(list.toString()) as { readonly items?: readonly object[] };
  return items?.length ?? 0;
}

/** Deletes the namespace's objects of every resource that supports the verbs `list` and `deletecollection`. */
export async function deleteNamespaceContent(
  transport: ProxyTransport,
  group: string,
  { version, resources = [] }: DiscoveredVersion,
  namespace: string,
): Promise<RemainingAggregatedContent> {
  const remaining = new Map<string, number>();
  const errors: string[] = [];
  await Promise.all(
    (resources as readonly DeletableResource[]).filter(isDeletable).map(async ({ resource = "" }) => {
      const path = `/apis/${group}/${version}/namespaces/${namespace}/${resource}`;
      try {
        const remainingCount = await deleteCollection(transport, path);
        if (remainingCount) remaining.set(`${resource}.${group}`, remainingCount);
      } catch (error) {
        errors.push(publicMessage(error));
      }
    }),
  );
  return { remaining, errors };
}
