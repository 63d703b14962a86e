import { apiVersionOf, type Kind, storedKind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { KeyValue } from "../../../storage/store.js";
import type { GroupResource } from "../../errors.js";
import { decodeEntry, toServedEntry } from "../../objects/entries.js";
import type { Services, VerbResponse } from "./types.js";

/**
 * Returns the group and kind to name in an Invalid error. Upstream names its internal type, which has the storage
 * version's group.
 */
export const groupKindForInvalid = (kind: Kind): { readonly group: string; readonly kind: string } => storedKind(kind);

export const groupResourceOf = (kind: Kind): GroupResource => ({ group: kind.group, resource: kind.resource });

/**
 * A response whose object comes from the store. The object is parsed only on access, because the stored bytes can
 * usually be sent as they are.
 */
class StoredResponse<T extends ApiObject> implements VerbResponse<T> {
  readonly apiVersion: string;
  readonly kind: string;
  /** The entry, converted to the served version. */
  readonly entry: KeyValue;
  constructor(
    readonly code: VerbResponse["code"],
    private readonly servedKind: Kind<T>,
    private readonly stored: KeyValue,
  ) {
    this.apiVersion = apiVersionOf(servedKind);
    this.kind = servedKind.kind;
    this.entry = toServedEntry(stored, servedKind);
  }

  get object(): T {
    return decodeEntry(this.stored, this.servedKind);
  }
}

export const entryResponse = <T extends ApiObject>(
  code: VerbResponse["code"],
  kind: Kind<T>,
  entry: KeyValue,
): VerbResponse<T> => new StoredResponse(code, kind, entry);

/** Builds a response for an object that has no store entry, such as a Scale or the result of a dry run. */
export const objectResponse = <T extends ApiObject>(code: VerbResponse["code"], object: T): VerbResponse<T> => ({
  code,
  apiVersion: object.apiVersion ?? "",
  kind: object.kind ?? "",
  object,
});

/** A page of a list. */
export interface ListPage {
  readonly kind: Kind;
  readonly entries: readonly KeyValue[];
  /** The list's resourceVersion, or "" for a virtual resource. */
  readonly resourceVersion: string;
  /** The token for the next page, or "" on the last page. */
  readonly continue: string;
  readonly remainingItemCount?: number;
  readonly shardSelector?: string;
}

/** Builds the Status that confirms a write of `object`. Source: registry.Store.finalizeDelete, BindingREST. */
export const successStatus = ({ kinds }: Services, { metadata: { resourceVersion } }: ApiObject) => ({
  kind: "Status",
  apiVersion: "v1",
  metadata: kinds.release.features.StatusResourceVersion ? { resourceVersion } : {},
  status: "Success",
});
