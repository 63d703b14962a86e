/**
 * Types for the schema data in `facts.json`, which `scripts/facts` generates from k8s.io/api and
 * k8s.io/kubernetes/pkg/generated/openapi. The lookup functions are in `index.ts`.
 */

/** Go's scalar types in the structs (`int` never occurs; `bytes` is `[]byte`, base64 in JSON). */
export type GoScalar = "string" | "bool" | "int32" | "int64" | "uint8" | "uint32" | "float64" | "bytes";

/**
 * Types with a JSON form of their own:
 * Time, MicroTime (RFC 3339 strings or null), Duration (Go duration string), Quantity, IntOrString,
 * RawExtension and JSON (any value, unchanged), FieldsV1 (any object, unchanged),
 * JSONSchemaPropsOrBool / OrArray / OrStringArray (apiextensions).
 */
export type GoSpecial =
  | "Time"
  | "MicroTime"
  | "Duration"
  | "Quantity"
  | "IntOrString"
  | "RawExtension"
  | "FieldsV1"
  | "JSON"
  | "JSONSchemaPropsOrBool"
  | "JSONSchemaPropsOrArray"
  | "JSONSchemaPropsOrStringArray";

/**
 * The type of a field, list item or map value. Map keys are always strings.
 * - `k` is the kind of type.
 * - `go` is the name of a named Go type, such as `v1.RestartPolicy`.
 * - `ptr` marks list items and map values that are pointers. Fields use `FieldFact.pointer` instead.
 * - `message` marks named slices, such as `metav1.Verbs`, that protobuf encodes as field 1 of a nested message.
 */
export type TypeRef =
  | { readonly k: "scalar"; readonly name: GoScalar; readonly go?: string; readonly ptr?: true }
  | { readonly k: "special"; readonly name: GoSpecial; readonly ptr?: true }
  | { readonly k: "struct"; readonly name: string; readonly ptr?: true }
  | { readonly k: "list"; readonly of: TypeRef; readonly go?: string; readonly message?: true; readonly ptr?: true }
  | { readonly k: "map"; readonly of: TypeRef; readonly go?: string; readonly ptr?: true };

/** One field of a struct. Fields of inlined structs are included (`inlineOf` names the struct). */
export interface FieldFact {
  /** JSON name. */
  readonly name: string;
  /** Go name of the field. */
  readonly go: string;
  readonly type: TypeRef;
  readonly pointer?: true;
  readonly omitempty?: true;
  /** Go's `omitzero` option: the field is omitted when its whole value is zero, for structs and times too. */
  readonly omitzero?: true;
  /** Protobuf field number; absent if the field is not in the protobuf form. */
  readonly proto?: number;
  /**
   * For an inlined field, the protobuf field numbers of its enclosing messages, outermost first. For example, a
   * Volume's `hostPath` has `[2]`.
   */
  readonly inlineProto?: readonly number[];
  readonly required?: true;
  /** `patchStrategy` tag, split at commas: merge, replace, retainKeys. */
  readonly patchStrategy?: readonly string[];
  readonly patchMergeKey?: string;
  readonly listType?: "atomic" | "set" | "map";
  readonly listMapKeys?: readonly string[];
  /** `x-kubernetes-map-type` on the field (structs and maps). */
  readonly mapType?: "atomic" | "granular";
  /** `format` of OpenAPI where it is not implied by the type: int32, int64, date-time, byte, double … */
  readonly format?: string;
  readonly enum?: readonly string[];
  /** Enum of the list's items, or of the map's values. */
  readonly itemEnum?: readonly string[];
  /** `x-kubernetes-embedded-resource` and `x-kubernetes-preserve-unknown-fields` on the field. */
  readonly embeddedResource?: true;
  readonly preserveUnknown?: true;
  /**
   * The OpenAPI default, which server-side apply also uses for list keys. Includes the "" of required strings, but not
   * the `{}` of non-pointer structs.
   */
  readonly default?: unknown;
  /** The embedded struct that declares this field. The last segment of this name is the struct's field name in Go. */
  readonly inlineOf?: string;
  /**
   * The Go names of the embedded structs that lead to this field, outermost first. Set only if there is more than one.
   */
  readonly inlineGo?: readonly string[];
}

/** A Go struct. Its key is the OpenAPI definition name, such as `io.k8s.api.core.v1.Pod`. */
export interface StructFact {
  /** The Go name in decoding errors: `Pod`. */
  readonly go: string;
  /** The fields in Go's declaration order, which is also their order in JSON. */
  readonly fields: readonly FieldFact[];
  /** `x-kubernetes-map-type` on the definition itself, e.g. atomic for LabelSelector, SecretKeySelector. */
  readonly mapType?: "atomic" | "granular";
  /** The full protobuf message name, where it has one. */
  readonly proto?: string;
  /** `x-kubernetes-group-version-kind`, only on kinds (and their lists). */
  readonly gvk?: readonly { readonly group: string; readonly version: string; readonly kind: string }[];
  /** OpenAPI unions (discriminator and fields), where declared. */
  readonly unions?: readonly unknown[];
}

/** The contents of `facts.json`. */
export interface SchemaFacts {
  /** The newest Kubernetes version in the data, such as `v1.37.3`. */
  readonly version: string;
  /** The structs and fields of all supported versions. */
  readonly structs: Readonly<Record<string, StructFact>>;
}
