import type { FastifyReply, FastifyRequest } from "fastify";
import type { Kind } from "../../api/kinds/kind.js";
import { quote } from "../../api/machinery/field.js";
import { memoize } from "../../api/machinery/memoize.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import { indentJson, stringify, withTypeMeta } from "../codec/encode.js";
import { loadOnce } from "../codec/lazy.js";
import { ApiError, badRequest, bareInternalError, notAcceptable, type Status } from "../errors.js";
import { decodeEntry } from "../objects/entries.js";
import type { ListPage } from "../pipeline/contracts/responses.js";
import type { VerbResponse } from "../pipeline/contracts/types.js";
import { acceptsGzip, compress, GZIP_THRESHOLD } from "./compress.js";
import { jsonListEncoding, listMetadataOf, metadataOf, protobufListEncoding } from "./list-encodings.js";
import { encodeListBody, joinList } from "./list-output.js";
import type { NegotiatedMediaType } from "./negotiate.js";
import { getProtobufEncoder, type ProtobufResponseEncoder } from "./protobuf.js";
import { type IncludeObject, toPartialObjectMetadata, toTable } from "./table.js";

/** The options that determine how a response is encoded. */
export interface ResponseOptions {
  readonly accepted: NegotiatedMediaType;
  readonly now: number;
  /** Returns the `includeObject` option. It is validated lazily, only when a Table is built. */
  includeObject(): IncludeObject;
}

/** Parses the parameter `includeObject`. Throws a 400 as in metav1 ValidateTableOptions. */
export function parseIncludeObject(query: URLSearchParams): IncludeObject {
  const value = query.get("includeObject") ?? "";
  if (value === "" || value === "Metadata") return "Metadata";
  if (value === "None" || value === "Object") return value;
  throw badRequest(
    `Unable to convert to Table as requested: includeObject: Invalid value: ${quote(value)}: must be 'Metadata', 'Object', 'None', or empty`,
  );
}

const yamlCodec = loadOnce(() => import("../codec/yaml.js"));
const NEWLINE = Buffer.from("\n");

/** A response body that is encoded lazily as JSON or protobuf. */
interface ResponseBody {
  /** The Status, if the response is one. */
  readonly status?: Status;
  json(): Buffer;
  /** Encodes the body as protobuf. Returns undefined for types without protobuf support, which are sent as JSON. */
  protobuf(encoder: ProtobufResponseEncoder): Buffer | undefined;
}

/**
 * Whether to indent a JSON response. The `pretty` parameter decides if it is set. Otherwise, JSON is indented for curl,
 * Wget and browsers. Source: negotiation.isPrettyPrint.
 */
function isPrettyPrint({ url, headers }: FastifyRequest): boolean {
  const value = url.includes("pretty") ? new URLSearchParams(url.slice(url.indexOf("?") + 1)).get("pretty") : null;
  // Source: strconv.ParseBool
  if (value) return /^(1|t|T|TRUE|true|True)$/.test(value);
  return /^(curl|Wget|Mozilla\/5\.0)/.test(headers["user-agent"] ?? "");
}

async function send(
  reply: FastifyReply,
  code: number,
  accepted: NegotiatedMediaType,
  body: ResponseBody,
): Promise<void> {
  reply.request.audit?.logResponseObject(body.status, () => body.json().toString("utf8"));
  const replyWithType = (type: string): FastifyReply =>
    reply.code(code).header("content-type", type + (accepted.parameters ?? ""));

  const protobufEncoder = getProtobufEncoder(accepted.mediaType);
  const protobufBytes =
    protobufEncoder && body.protobuf(protobufEncoder instanceof Promise ? await protobufEncoder : protobufEncoder);
  if (protobufBytes) return sendBytes(replyWithType("application/vnd.kubernetes.protobuf"), protobufBytes);

  if (accepted.mediaType === "application/yaml") {
    const { jsonToYaml } = await yamlCodec();
    return sendBytes(replyWithType("application/yaml"), Buffer.from(jsonToYaml(body.json().toString("utf8"))));
  }

  const json = body.json();
  const isIndented = accepted.pretty || isPrettyPrint(reply.request);
  return sendBytes(
    replyWithType("application/json"),
    isIndented ? Buffer.from(indentJson(json.toString("utf8"))) : Buffer.concat([json, NEWLINE]),
  );
}

const markGzipped = (reply: FastifyReply): FastifyReply =>
  reply.header("content-encoding", "gzip").header("vary", "Accept-Encoding");

/**
 * Sends a body, gzipping it if it is large and the client accepts gzip. Source: responsewriters deferredResponseWriter.
 */
async function sendBytes(reply: FastifyReply, bytes: Buffer): Promise<void> {
  if (bytes.length <= GZIP_THRESHOLD || !acceptsGzip(reply.request.headers["accept-encoding"])) {
    reply.send(bytes);
    return;
  }
  const compressed = await compress(bytes);
  markGzipped(reply).send(compressed);
}

/** Wraps an object that has apiVersion and kind as a response body. */
const valueBody = (value: object): ResponseBody => ({
  status: (value as Status).kind === "Status" ? (value as Status) : undefined,
  json: () => Buffer.from(stringify(value)),
  protobuf: (encoder) => encoder.encodeProtobuf(value),
});

/** Wraps a verb's result as a response body. If the result is a stored entry, its bytes are reused. */
function verbResponseBody(response: VerbResponse, kind: Kind | undefined): ResponseBody {
  const { entry, apiVersion } = response;
  return {
    status: response.kind === "Status" ? (response.object as unknown as Status) : undefined,
    json() {
      const isCustomObject = kind?.kind === response.kind && !kind.schema.builtIn;
      if (entry) return isCustomObject ? entry.bytes : withTypeMeta(entry.bytes, apiVersion, response.kind);
      return valueBody(isCustomObject ? withSortedKeys(response.object) : response.object).json();
    },
    protobuf: (encoder) =>
      entry && kind?.kind === response.kind
        ? encoder.encodeEntry(entry, kind, decodeEntry)
        : encoder.encodeProtobuf({ ...response.object, kind: response.kind, apiVersion }),
  };
}

/** Sends an object in the negotiated representation. A Status is never transformed. */
export function sendResponse(
  reply: FastifyReply,
  response: VerbResponse,
  kind: Kind | undefined,
  rendering: ResponseOptions,
): Promise<void> {
  const { accepted } = rendering;
  // `as` names the representation that the Accept header requested instead of the object itself, such as a Table.
  const { as } = accepted;
  // Validate `includeObject` now, so that an invalid value is rejected even if the response is a Status and no Table is
  // built.
  if (as === "Table") rendering.includeObject();
  if (!as || response.kind === "Status" || !kind)
    return send(reply, response.code, accepted, verbResponseBody(response, kind));

  if (as === "PartialObjectMetadataList") {
    if (!kind.schema.builtIn) throw bareInternalError("content is not a list");
    throw notAcceptableText(
      `you requested PartialObjectMetadataList, but the requested object is not a list (*${goType(kind)})`,
    );
  }

  const version = accepted.version ?? "v1";
  const { object } = response;
  const body =
    as === "Table"
      ? toTable(kind, [object], { resourceVersion: object.metadata.resourceVersion }, tableOptions(rendering, version))
      : toPartialObjectMetadata(kind, object, version);
  return send(reply, response.code, accepted, valueBody(body));
}

const tableOptions = ({ now, includeObject }: ResponseOptions, version: string) => ({
  now,
  includeObject: includeObject(),
  version,
});

/** Returns the internal Go type name for error messages, such as `core.ConfigMap`. */
function goType(kind: Kind): string {
  if (!kind.schema.builtIn) return "unstructured.Unstructured";
  const goPackage = kind.group === "" ? "core" : kind.group.split(".")[0];
  return `${goPackage}.${kind.kind}`;
}

function notAcceptableText(message: string): ApiError {
  const error = notAcceptable([]);
  return new ApiError({ ...error.status, message });
}

/** Sends a list of whole objects, or of their metadata. */
async function sendItems(reply: FastifyReply, page: ListPage, accepted: NegotiatedMediaType): Promise<void> {
  const isMetadataOnly = accepted.as === "PartialObjectMetadataList";
  const json = (): Buffer =>
    joinList(jsonListEncoding(page, isMetadataOnly), page.entries).subarray(0, -NEWLINE.length);
  const needsReformatting =
    accepted.mediaType === "application/yaml" ||
    (accepted.mediaType === "application/json" && (accepted.pretty || isPrettyPrint(reply.request)));
  if (needsReformatting) return send(reply, 200, accepted, { json, protobuf: () => undefined });

  reply.request.audit?.logResponseObject(undefined, () => json().toString("utf8"));
  const protobufEncoder = await getProtobufEncoder(accepted.mediaType);
  const encoding = protobufEncoder
    ? protobufListEncoding(protobufEncoder, page, isMetadataOnly)
    : jsonListEncoding(page, isMetadataOnly);
  const mayCompress = acceptsGzip(reply.request.headers["accept-encoding"]);
  const { body, isCompressed } = await encodeListBody(encoding, page.entries, mayCompress);
  if (isCompressed) markGzipped(reply);
  reply.code(200).header("content-type", accepted.mediaType + (accepted.parameters ?? ""));
  reply.send(body);
}

/** Sends one page of a list, as full objects, a Table or a PartialObjectMetadataList. */
export async function sendPage(reply: FastifyReply, page: ListPage, rendering: ResponseOptions): Promise<void> {
  const { accepted } = rendering;
  if (!accepted.as) return sendItems(reply, page, accepted);

  const { kind } = page;
  const metadata = listMetadataOf(page);
  const version = accepted.version ?? "v1";
  if (accepted.as === "Table") {
    const objects = page.entries.map((entry) => decodeEntry(entry, kind));
    // Upstream's table convertors copy the list's metadata field by field, and omit this one.
    const { shardInfo: _, ...tableMetadata } = metadata;
    const table = toTable(kind, objects, tableMetadata, { ...tableOptions(rendering, version), isList: true });
    return send(reply, 200, accepted, valueBody(table));
  }
  if (accepted.as === "PartialObjectMetadata")
    throw notAcceptableText(
      `you requested PartialObjectMetadata, but the requested object is a list (*${goType(kind)}List)`,
    );

  if (version === "v1" && page.entries.length > 0) return sendItems(reply, page, accepted);

  // The fields of v1beta1 have other numbers than those of all other lists. Upstream appends to a nil slice, so an empty
  // list is null.
  const items = page.entries.length > 0 ? page.entries.map((entry) => metadataOf(entry, kind, version)) : null;
  const body = { kind: "PartialObjectMetadataList", apiVersion: `meta.k8s.io/${version}`, metadata, items };
  return send(reply, 200, accepted, valueBody(body));
}

/** Sends a Status in the negotiated media type. Falls back to JSON if the client accepts no supported type. */
export async function sendStatus(
  reply: FastifyReply,
  status: Status,
  accepted: NegotiatedMediaType | undefined,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> {
  const retryAfterSeconds = status.details?.retryAfterSeconds;
  if (retryAfterSeconds) reply.header("retry-after", String(retryAfterSeconds));
  for (const [name, value] of Object.entries(headers)) reply.header(name, value);
  return accepted
    ? send(reply, status.code ?? 500, accepted, valueBody(status))
    : sendRawJson(reply, status, status.code);
}

/** Sends an object that is not an API resource, such as a discovery document. */
export const sendValue = (reply: FastifyReply, value: object, accepted: NegotiatedMediaType): Promise<void> =>
  send(reply, 200, accepted, valueBody(value));

const cachedBodyOf = memoize((document: object): ResponseBody => {
  const body = valueBody(document);
  let json: Buffer | undefined;
  let protobuf: Buffer | undefined;
  return { json: () => (json ??= body.json()), protobuf: (encoder) => (protobuf ??= body.protobuf(encoder)) };
}, new WeakMap());

/** Like `sendValue`, but encodes the document only once. It must never change. */
export const sendConstant = (reply: FastifyReply, document: object, accepted: NegotiatedMediaType): Promise<void> =>
  send(reply, 200, accepted, cachedBodyOf(document));

/** Sends indented JSON without negotiation, as upstream does in some places. Source: responsewriters.WriteRawJSON. */
export function sendRawJson(reply: FastifyReply, value: object, code = 200): void {
  reply
    .code(code)
    .header("content-type", "application/json")
    .send(Buffer.from(indentJson(stringify(value))));
}
