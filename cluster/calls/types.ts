/** The types of objects and of their names. */
import type { ObjectMeta } from "../../api/kinds/object.js";
import type { KindsByName } from "./kinds-by-name.js";

/** The metadata that every object in a cluster has. */
interface StoredMeta extends ObjectMeta {
  name: string;
  uid: string;
  resourceVersion: string;
  creationTimestamp: string;
}

/** A type of the API with the fields that every object in a cluster has. */
export type Stored<T> = Omit<T, "apiVersion" | "kind" | "metadata"> & {
  apiVersion: string;
  kind: string;
  metadata: StoredMeta;
};

/** An object of a kind without a TypeScript type, such as a custom object. */
export interface AnyObject {
  apiVersion: string;
  kind: string;
  metadata: StoredMeta;
  // biome-ignore lint/suspicious/noExplicitAny: the shape below metadata is the kind's own
  [field: string]: any;
}

/** `sts` → StatefulSet. */
export type ObjectForKind<Word extends string> =
  Lowercase<Word> extends keyof KindsByName ? Stored<KindsByName[Lowercase<Word>]> : AnyObject;

/** `sts/db` → StatefulSet. */
export type ObjectForName<Name extends string> = Name extends `${infer Word}/${string}`
  ? ObjectForKind<Word>
  : AnyObject;

/** An object that was applied or read, in place of its name. */
export interface ObjectLike {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: { readonly name?: string; readonly namespace?: string };
}

/** The namespace of an object. */
export interface NamespacedOptions {
  /** Default: `default`. */
  readonly namespace?: string;
}
