/**
 * The OpenAPI documents of servers behind aggregated APIs. Sources: kube-aggregator pkg/controllers/openapi and
 * openapiv3, the downloaders.
 */
import type { ProxyTransport } from "../proxy/exchange.js";
import { get } from "./request.js";

/** The documents of one server. */
export interface AggregatedOpenApi {
  readonly group: string;
  readonly version: string;
  /** The URLs of the OpenAPI 3 documents, by names such as `apis/example.com/v1`. */
  readonly urls: ReadonlyMap<string, string>;
  /** The OpenAPI 2 document; undefined if the server has none. */
  v2(): Promise<Record<string, unknown> | undefined>;
}

/** Downloads a server's OpenAPI documents. The result is empty if it has none or does not respond. */
export async function downloadOpenApi(
  getTransport: () => ProxyTransport,
  group: string,
  version: string,
): Promise<AggregatedOpenApi> {
  const read = async (path: string): Promise<Record<string, unknown> | undefined> => {
    try {
      const { status, body } = await get(getTransport(), path, "application/json");
      return status === 200 ? (JSON.parse(body.toString()) as Record<string, unknown>) : undefined;
    } catch {
      return undefined;
    }
  };

  const v3Index = (await read("/openapi/v3")) ?? {};
  const { paths = {} } = v3Index as {
    readonly paths?: Record<string, { readonly serverRelativeURL: string }>;
  };
  let v2Document: Promise<Record<string, unknown> | undefined> | undefined;
  return {
    group,
    version,
    urls: new Map(Object.entries(paths).map(([name, { serverRelativeURL }]) => [name, serverRelativeURL])),
    v2() {
      v2Document ??= read("/openapi/v2");
      return v2Document;
    },
  };
}
