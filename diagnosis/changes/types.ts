import type { NamedObject } from "../../client/explanations/phrase.js";

/** A field that a change has set, altered or removed. */
export interface ChangedField {
  /** The field's path. List items are identified by name if they have one: `spec.ports[http].targetPort`. */
  readonly field: string;
  readonly change: "added" | "changed" | "removed";
  /** The old value, for a field that cannot hold a secret, such as an image, a port or a selector. */
  readonly from?: string;
  /** The new value, for the same fields. */
  readonly to?: string;
}

/** One write to an object. */
export interface PastChange {
  readonly object: NamedObject;
  readonly action: "created" | "updated" | "deleted";
  /** The fields of an update. */
  readonly fields: readonly ChangedField[];
  /** When it was written, on the cluster's clock, in RFC 3339 format. */
  readonly time: string;
  /** The field manager. Kubernetes records none for a deletion, or for an update that only removes fields. */
  readonly manager?: string;
  /** Set if Helm has made the change. An uninstall has no revision. */
  readonly helm?: { readonly release: string; readonly revision?: number };
}
