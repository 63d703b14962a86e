/** The library's types for API objects, including those inferred from names such as `"sts/db"`. */
import type { ObjectMeta } from "../../api/kinds/object.js";
import type { KindsByName } from "./kinds-by-name.js";

/** Object metadata, including the fields that the API server always sets. */
interface StoredMeta extends ObjectMeta {
  name: string;
  uid: string;
  resourceVersion: string;
  creationTimestamp: string;
}

/**
 * An API type as the server returns it: `apiVersion`, `kind`, and the name, UID, resource version and creation time in
 * `metadata` are always set.
 */
export type Stored<T> = Omit<T, "apiVersion" | "kind" | "metadata"> & {
  apiVersion: string;
  kind: string;
  metadata: StoredMeta;
};

/** An object whose kind has no TypeScript type, such as a custom resource. */
export interface AnyObject {
  apiVersion: string;
  kind: string;
  metadata: StoredMeta;
  // biome-ignore lint/suspicious/noExplicitAny: the shape below metadata is the kind's own
  [field: string]: any;
}

/** The type for a kind's name: `"sts"` gives `StatefulSet`. Unknown kinds give `AnyObject`. */
export type ObjectForKind<Word extends string> =
  Lowercase<Word> extends keyof KindsByName ? Stored<KindsByName[Lowercase<Word>]> : AnyObject;

/** The type for an object's name: `"sts/db"` gives `StatefulSet`. Unknown kinds give `AnyObject`. */
export type ObjectForName<Name extends string> = Name extends `${infer Word}/${string}`
  ? ObjectForKind<Word>
  : AnyObject;

/**
 * An object that you applied or read, including one from @kubernetes/client-node. Methods accept it in place of a name.
 */
export interface ObjectLike {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
}

/** Selects a namespace. */
export interface NamespacedOptions {
  /** The namespace. Default: `"default"`. */
  readonly namespace?: string;
}
