/** The kinds of references from one object to others, and what is known of one that leads nowhere. */
import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import type { ServiceBackendPort } from "../../api/kinds/schema/api/networking.v1.js";
import type { ApiObject } from "../../client/api.js";
import type { Fix, NamedObject, Phrase } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import type { Classification } from "../findings/codes.js";

/** Without a namespace, it names an object next to the one that has the field, or a cluster-scoped one. */
export interface NameReference extends NamedObject {
  readonly field: string;
  /** The keys that a ConfigMap or Secret must have. */
  readonly keys?: readonly string[];
  /** The port that a Service must have. */
  readonly port?: ServiceBackendPort | undefined;
  /** Checks anything else that the field needs of an object that exists. */
  verify?(context: CheckContext, target: ApiObject): Dangling | undefined;
  /** Reported only if there is a near miss, and only as a note. */
  readonly isOptional?: boolean;
  /** Set if no pod of the workload can start without it. */
  readonly blocksStart?: boolean;
  /** What follows if the reference leads nowhere. */
  readonly effect?: Phrase;
  /** Default: `DanglingReference`. */
  readonly reportedAs?: Classification;
}

export interface SelectorReference {
  readonly field: string;
  /** Selects pods in the object's own namespace, or else in those that `namespaces` selects. */
  readonly pods?: LabelSelector | undefined;
  readonly namespaces?: LabelSelector | undefined;
}

/** The Services or pods that a monitor scrapes, or the pods whose ports a NetworkPolicy opens. */
export interface TargetsReference {
  readonly field: string;
  readonly targetKind: "Service" | "Pod";
  readonly selector: LabelSelector;
  /** "" stands for all namespaces. */
  readonly namespaceNames: readonly string[];
  /** The name or number of a port that one of them must have. */
  readonly port?: string | number;
  /** Set if the object is of use without that port, which a chart may have switched off. */
  readonly hasOtherPorts?: boolean;
}

/** A file that a volume of ConfigMaps and Secrets must have. */
export interface SubPathReference {
  readonly field: string;
  readonly subPath: string;
  readonly volume: Volume;
  /** The subPaths of all mounts of the volume. */
  readonly mountedPaths: readonly string[];
}

export type Reference = NameReference | SelectorReference | TargetsReference | SubPathReference;

/** A reference that leads nowhere. */
export interface Dangling {
  readonly message: Phrase;
  readonly facts: readonly Phrase[];
  /** `near` if it looks like a mistake, and `similar` if the likeness may be chance. */
  readonly miss?: "near" | "similar" | undefined;
  /** The only object, or the most similar key, that a near miss may have been meant to name. */
  readonly meant?: Pick<NamedObject, "kind" | "name"> | undefined;
  /** Set if the object itself does not exist. */
  readonly missing?: NamedObject;
  /** Set if something else is meant to create the object. */
  readonly hasCreator?: true;
  /** Set if the object is built in, or if its creator comes too late. */
  readonly fix?: Fix | undefined;
  /** Replaces the reference's field. */
  readonly field?: string;
  /** Set if the object exists, but not this key. */
  readonly key?: string;
}
