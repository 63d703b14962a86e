import type { ApiObject } from "../../api/kinds/object.js";
import { ApiError } from "../../server/errors.js";
import type { ClientListOptions, ResourceRef } from "../client.js";
import { resourcePath } from "../paths.js";
import type { SendRequest } from "./requests.js";

/** Source: client-go tools/pager defaultPageSize. */
const PAGE_SIZE = 500;

interface RemoteListPage {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items?: readonly ApiObject[] | null;
}

export interface ListedObjects {
  readonly items: readonly ApiObject[];
  readonly resourceVersion: string;
}

export interface ListRequest extends ClientListOptions {
  readonly ref: ResourceRef;
  /** An empty string means all namespaces. */
  readonly namespace: string;
  readonly userAgent?: string;
  /** Transforms each listed object. */
  readonly transform?: (object: ApiObject) => ApiObject;
}

/** Whether the resourceVersion or continue token has expired. */
export const isExpired = (error: unknown): boolean => error instanceof ApiError && error.code === 410;

/** Returns the query of a list or watch. */
export function listQuery(
  { labelSelector, fieldSelector }: ClientListOptions,
  extraQuery: Readonly<Record<string, string>>,
): string {
  return String(
    new URLSearchParams({
      ...(labelSelector && { labelSelector }),
      ...(fieldSelector && { fieldSelector }),
      ...extraQuery,
    }),
  );
}

/** Lists all objects page by page from a consistent snapshot. Source: client-go tools/pager. */
export async function listAll(
  send: SendRequest,
  { transform = (object) => object, ...request }: ListRequest,
): Promise<ListedObjects> {
  const { ref, namespace, userAgent } = request;
  const fetchPage = (pageQuery: Readonly<Record<string, string>>): Promise<RemoteListPage> =>
    send({ method: "GET", path: `${resourcePath(ref, namespace)}?${listQuery(request, pageQuery)}`, ref, userAgent });

  const items: ApiObject[] = [];
  let page = await fetchPage({ limit: String(PAGE_SIZE) });
  for (;;) {
    const { kind = "", apiVersion, metadata = {} } = page;
    // List items of built-in kinds lack kind and apiVersion.
    const typeMeta = { kind: kind.replace(/List$/, ""), apiVersion };
    for (const item of page.items ?? []) items.push(transform(item.kind ? item : { ...typeMeta, ...item }));
    if (!metadata.continue) return { items, resourceVersion: metadata.resourceVersion ?? "" };

    try {
      page = await fetchPage({ limit: String(PAGE_SIZE), continue: metadata.continue });
    } catch (error) {
      if (!isExpired(error)) throw error;
      // The continue token has expired, so start again without pagination.
      items.length = 0;
      page = await fetchPage({});
    }
  }
}
