/** How lists of whole objects, and of their metadata, are written in JSON and in protobuf. */
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import type { KeyValue } from "../../storage/store.js";
import { listFrame, mapListFrame, stringify } from "../codec/encode.js";
import { decodeEntry } from "../objects/entries.js";
import type { ListPage } from "../pipeline/contracts/responses.js";
import { interleave, type ListEncoding } from "./list-output.js";
import type { ProtobufResponseEncoder } from "./protobuf.js";
import { toPartialObjectMetadata } from "./table.js";

const COMMA = Buffer.from(",");
const NO_SEPARATOR = Buffer.alloc(0);
const METADATA_LIST = ["meta.k8s.io/v1", "PartialObjectMetadataList"] as const;

export const listMetadataOf = (page: ListPage) => ({
  ...(page.resourceVersion ? { resourceVersion: page.resourceVersion } : {}),
  ...(page.continue ? { continue: page.continue } : {}),
  ...(page.remainingItemCount !== undefined ? { remainingItemCount: page.remainingItemCount } : {}),
  ...(page.shardSelector ? { shardInfo: { selector: page.shardSelector } } : {}),
});

export const metadataOf = (entry: KeyValue, kind: Kind, version = "v1"): object =>
  toPartialObjectMetadata(kind, decodeEntry(entry, kind), version);

const listTypeOf = (kind: Kind) => [apiVersionOf(kind), kind.listKind ?? `${kind.kind}List`] as const;

function joinStored(entries: readonly KeyValue[]): Buffer {
  const items = entries.map(({ bytes }) => bytes);
  return items.length === 1 ? items[0] : Buffer.concat(interleave(items, COMMA));
}

export function jsonListEncoding(page: ListPage, isMetadataOnly: boolean): ListEncoding {
  const { kind } = page;
  const metadata = listMetadataOf(page);
  if (isMetadataOnly)
    return {
      key: "json metadata",
      separator: COMMA,
      frame: listFrame(...METADATA_LIST, metadata),
      encodeItems: (entries) => Buffer.from(entries.map((entry) => stringify(metadataOf(entry, kind))).join()),
    };
  const frame = kind.schema.builtIn
    ? listFrame(...listTypeOf(kind), metadata)
    : mapListFrame(...listTypeOf(kind), withSortedKeys(metadata));
  return { key: `json ${kind.schema.name}`, separator: COMMA, frame, encodeItems: joinStored };
}

export function protobufListEncoding(
  encoder: ProtobufResponseEncoder,
  page: ListPage,
  isMetadataOnly: boolean,
): ListEncoding {
  const { kind } = page;
  const metadata = listMetadataOf(page);
  if (isMetadataOnly)
    return {
      key: "protobuf metadata",
      separator: NO_SEPARATOR,
      frame: (itemBytes) => encoder.listFrame(...METADATA_LIST, metadata, itemBytes),
      encodeItems: (entries) => encoder.encodeMetadataItems(entries.map((entry) => metadataOf(entry, kind))),
    };
  return {
    key: `protobuf ${kind.schema.name}`,
    separator: NO_SEPARATOR,
    frame: (itemBytes) => encoder.listFrame(...listTypeOf(kind), metadata, itemBytes),
    encodeItems: (entries) => encoder.encodeListItems(entries, kind, decodeEntry),
  };
}
