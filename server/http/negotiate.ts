import { type ApiError, customError, notAcceptable } from "../errors.js";
import { type AcceptClause, parseAccept, routeAccepts } from "./accept.js";

/** Media types a response can have. */
export type MediaType = "application/json" | "application/yaml" | "application/vnd.kubernetes.protobuf";

/** An alternative representation that the client requests with `as=`. */
type Transform = "Table" | "PartialObjectMetadata" | "PartialObjectMetadataList";

export interface NegotiatedMediaType {
  readonly mediaType: MediaType;
  readonly as?: Transform;
  /** The API version of the `as` representation, from the `v=` parameter: v1 or v1beta1. */
  readonly version?: string;
  /** The parameters after the media type in the response's Content-Type. */
  readonly parameters?: string;
  /** Whether JSON is indented. */
  readonly pretty?: boolean;
}

/** The media types of responses. Source: negotiation.MediaTypesForSerializer, with the default serializers. */
export const MEDIA_TYPES: readonly MediaType[] = [
  "application/json",
  "application/yaml",
  "application/vnd.kubernetes.protobuf",
];
const TRANSFORMS: ReadonlySet<string> = new Set(["Table", "PartialObjectMetadata", "PartialObjectMetadataList"]);

/** The response formats that an endpoint supports. */
interface EndpointRestrictions {
  /** Whether the endpoint supports watches. */
  readonly watchable?: boolean;
  /** Whether the response can be converted to a Table or partial metadata. False for errors and discovery. */
  readonly allowsTransforms?: boolean;
  /** Whether Table responses are supported. Objects posted to a subresource support only partial metadata. */
  readonly allowsTables?: boolean;
  /** Whether upstream's router checks the media types first. False for paths that the aggregator serves. */
  readonly hasRouter?: boolean;
  /**
   * Whether the endpoint returns plain text, as logs do. Even then, an Accept header with only text/plain is rejected.
   */
  readonly isPlainText?: boolean;
  /**
   * Whether the objects can be encoded as protobuf. False for custom resources, whose partial metadata can still be
   * sent as protobuf.
   */
  readonly allowsProtobuf?: boolean;
}

/** Negotiation results, by Accept header and then by `restrictionsKey`. */
const cache = new Map<string, NegotiatedMediaType[]>();
const MAX_CACHED_HEADERS = 256;

/** Packs the restrictions into a number, one bit each. */
const restrictionsKey = ({
  allowsTransforms = true,
  allowsProtobuf = true,
  allowsTables = true,
  hasRouter = true,
  watchable = false,
  isPlainText = false,
}: EndpointRestrictions): number =>
  +allowsTransforms + 2 * +allowsProtobuf + 4 * +allowsTables + 8 * +hasRouter + 16 * +watchable + 32 * +isPlainText;

const WATCH_MEDIA_TYPES = ["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"];

/**
 * Builds the 406 that upstream's router returns if a route produces none of the accepted media types. Source:
 * go-restful RouterJSR311.detectRoute.
 */
export const routeNotAcceptable = (produces: readonly string[]): ApiError =>
  customError(406, "NotAcceptable", `406: Not Acceptable\n\nAvailable representations: ${produces.join(", ")}`, {});

/**
 * Negotiates the response's media type, or throws a 406. The error is `routeNotAcceptable` if no media type matches,
 * and `notAcceptable` if a type matches but its parameters do not. Source: negotiation.NegotiateMediaTypeOptions.
 */
export function negotiate(header: string | undefined, options: EndpointRestrictions = {}): NegotiatedMediaType {
  if (!header) return { mediaType: "application/json" };
  const cached = cache.get(header) ?? [];
  const variant = restrictionsKey(options);
  if (cached[variant]) return cached[variant];

  let produces: readonly string[] = MEDIA_TYPES;
  if (options.watchable) produces = [...MEDIA_TYPES, ...WATCH_MEDIA_TYPES];
  else if (options.isPlainText) produces = ["text/plain", ...MEDIA_TYPES];
  if (options.hasRouter !== false && !routeAccepts(header, produces)) throw routeNotAcceptable(produces);

  const accepted = selectMediaType(header, options);
  if (!accepted) throw notAcceptable(MEDIA_TYPES);
  cached[variant] = accepted;
  if (cache.size < MAX_CACHED_HEADERS) cache.set(header, cached);
  return accepted;
}

/** Returns the supported media types that an Accept clause matches. */
function matchingMediaTypes({ type, subtype }: AcceptClause): readonly MediaType[] {
  if (type === "*" && subtype === "*") return MEDIA_TYPES;
  return MEDIA_TYPES.filter((media) => {
    const [mediaType, mediaSubtype] = media.split("/");
    return type === mediaType && (subtype === mediaSubtype || subtype === "*");
  });
}

const PROTOBUF: MediaType = "application/vnd.kubernetes.protobuf";

function supportsStream(mediaType: MediaType, stream: string): boolean {
  return stream === "watch" && mediaType !== "application/yaml";
}

/**
 * Checks the conversion that a clause asks for, if any. Returns undefined if the endpoint cannot provide the result in
 * this media type.
 */
function selectRepresentation(
  mediaType: MediaType,
  { params }: AcceptClause,
  { allowsTransforms = true, allowsProtobuf = true, allowsTables = true }: EndpointRestrictions,
): NegotiatedMediaType | undefined {
  const { as: kind, g: group, v: version } = params;
  const wantsConversion = kind !== undefined || group !== undefined || version !== undefined;
  if (!wantsConversion) return mediaType === PROTOBUF && !allowsProtobuf ? undefined : { mediaType };

  if (!allowsTransforms || kind === undefined || !TRANSFORMS.has(kind)) return undefined;
  if (group !== "meta.k8s.io" || (version !== "v1" && version !== "v1beta1")) return undefined;
  // A Table is JSON or YAML. Source: RequestScope.AllowsMediaTypeTransform.
  if (kind === "Table" && (mediaType === PROTOBUF || !allowsTables)) return undefined;
  return { mediaType, as: kind as Transform, version };
}

/** Picks the first Accept clause that the endpoint can satisfy. Source: negotiation.acceptMediaTypeOptions. */
function selectMediaType(header: string, restrictions: EndpointRestrictions): NegotiatedMediaType | undefined {
  for (const clause of parseAccept(header)) {
    const { stream, sv: serverVersion } = clause.params;
    // Asking for a server version is not supported.
    if (serverVersion) continue;
    const pretty = clause.params.pretty === "1" ? { pretty: true } : {};
    for (const mediaType of matchingMediaTypes(clause)) {
      if (stream && !supportsStream(mediaType, stream)) continue;
      const selected = selectRepresentation(mediaType, clause, restrictions);
      if (selected) return { ...selected, ...pretty };
    }
  }
  return undefined;
}

/**
 * Negotiates the media type for aggregated discovery. Returns undefined if the client does not accept v2. v2beta1 is no
 * longer served (AggregatedDiscoveryRemoveBetaType). Source: apiserver pkg/endpoints/discovery/aggregated
 * WrappedHandler.
 */
export function negotiateAggregated(header: string | undefined): NegotiatedMediaType | undefined {
  if (!header?.includes("APIGroupDiscoveryList")) return undefined;
  for (const clause of parseAccept(header)) {
    const [mediaType] = matchingMediaTypes(clause);
    if (!mediaType) continue;
    const { as: kind, g: group, v: version } = clause.params;
    if (kind === "APIGroupDiscoveryList" && group === "apidiscovery.k8s.io" && version === "v2")
      return { mediaType, parameters: ";g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList" };
  }
  return undefined;
}
