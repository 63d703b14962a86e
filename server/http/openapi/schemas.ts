import { DEFAULT_RELEASE, type Release } from "../../../api/kinds/releases/index.js";
import type { Descriptions } from "../../../api/kinds/schema/descriptions.js";
import { type FieldFact, type StructFact, structFact, type TypeRef } from "../../../api/kinds/schema/index.js";
import { byEntryKey } from "../../../api/machinery/compare.js";
import type { OpenApiDocument, Payload } from "./model.js";

/** Descriptions of definitions and their fields. */
export type SchemaDescriptions = Omit<Descriptions, "parameter">;

const META = "io.k8s.apimachinery.pkg.apis.meta.v1";
const APIEXTENSIONS = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1";
const ANY: VersionedDefinition = { v2: {}, v3: {} };

/** A definition in both versions of OpenAPI. */
interface VersionedDefinition {
  readonly v2: OpenApiDocument;
  readonly v3: OpenApiDocument;
}
const sameInBothVersions = (doc: OpenApiDocument): VersionedDefinition => ({ v2: doc, v3: doc });

/**
 * The definitions of types that have their own JSON format instead of that of their Go struct. OpenAPI v2 has no
 * `oneOf`, so it describes a value that may be a string or a number as a string.
 */
const SPECIAL_DEFINITIONS: Readonly<Record<string, VersionedDefinition>> = {
  [`${META}.Time`]: sameInBothVersions({ type: "string", format: "date-time" }),
  [`${META}.MicroTime`]: sameInBothVersions({ type: "string", format: "date-time" }),
  [`${META}.Duration`]: sameInBothVersions({ type: "string" }),
  [`${META}.FieldsV1`]: sameInBothVersions({ type: "object" }),
  [`${META}.Patch`]: sameInBothVersions({ type: "object" }),
  "io.k8s.apimachinery.pkg.runtime.RawExtension": sameInBothVersions({ type: "object" }),
  "io.k8s.apimachinery.pkg.api.resource.Quantity": {
    v2: { type: "string" },
    v3: { oneOf: [{ type: "string" }, { type: "number" }] },
  },
  "io.k8s.apimachinery.pkg.util.intstr.IntOrString": {
    v2: { type: "string", format: "int-or-string" },
    v3: { format: "int-or-string", oneOf: [{ type: "integer" }, { type: "string" }] },
  },
  [`${APIEXTENSIONS}.JSON`]: ANY,
  [`${APIEXTENSIONS}.JSONSchemaPropsOrBool`]: ANY,
  [`${APIEXTENSIONS}.JSONSchemaPropsOrArray`]: ANY,
  [`${APIEXTENSIONS}.JSONSchemaPropsOrStringArray`]: ANY,
};

/** Maps a special type's short name, such as `Time`, to its full definition name. */
const SPECIAL_NAMES = new Map(
  Object.keys(SPECIAL_DEFINITIONS).map((name) => [name.slice(name.lastIndexOf(".") + 1), name]),
);

const SCALARS: Readonly<Record<string, OpenApiDocument>> = {
  string: { type: "string" },
  bool: { type: "boolean" },
  int32: { type: "integer", format: "int32" },
  int64: { type: "integer", format: "int64" },
  uint8: { type: "integer", format: "byte" },
  uint32: { type: "integer", format: "int64" },
  float64: { type: "number", format: "double" },
  bytes: { type: "string", format: "byte" },
};

/**
 * The API groups that are not registered in client-go's scheme. Upstream builds the OpenAPI documents of custom
 * resources from that scheme, and therefore omits these groups from those documents.
 */
const SERVER_ONLY_GROUPS = new Set([
  "admission.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "imagepolicy.k8s.io",
]);

/** Kinds that apimachinery registers in every group version. */
const COMMON_KINDS = new Set([`${META}.DeleteOptions`, `${META}.WatchEvent`]);

/**
 * What an OpenAPI document covers. The v2 document covers all groups. A v3 document covers one group version.
 * `groupVersion` is undefined for the v3 documents of a whole group or a root path.
 */
export type OpenApiScope =
  { readonly version: 2 } | { readonly version: 3; readonly group?: string; readonly groupVersion?: string };

/** Builds OpenAPI definitions and their dependencies from the generated schema. */
export class OpenApiSchemaBuilder {
  private readonly definitions = new Map<string, OpenApiDocument>();
  private readonly refPrefix: string;

  constructor(
    private readonly scope: OpenApiScope,
    private readonly text: SchemaDescriptions,
    readonly release: Release = DEFAULT_RELEASE,
  ) {
    this.refPrefix = scope.version === 2 ? "#/definitions/" : "#/components/schemas/";
  }

  /** Returns a `$ref` to a definition, and adds the definition and its dependencies to the output of `toDocument`. */
  ref(name: string): OpenApiDocument {
    this.addDefinition(name);
    return { $ref: this.refPrefix + name };
  }

  /** Returns the schema of a request or response body, adding its definition if needed. */
  schemaFor(payload: Payload): OpenApiDocument {
    return payload === "string" ? { type: "string" } : this.ref(payload.ref);
  }

  /** Adds a custom resource's definition. */
  addCustomDefinition(name: string, definition: OpenApiDocument): OpenApiDocument {
    this.definitions.set(name, definition);
    return { $ref: this.refPrefix + name };
  }

  /** Returns the definitions that have been added, keyed and sorted by name. */
  toDocument(): OpenApiDocument {
    return Object.fromEntries([...this.definitions].sort(byEntryKey));
  }

  private addDefinition(name: string): void {
    if (this.definitions.has(name)) return;
    const special = SPECIAL_DEFINITIONS[name];
    const description = this.text.definition(name);
    if (special) {
      this.definitions.set(name, {
        ...(description ? { description } : {}),
        ...(this.scope.version === 2 ? special.v2 : special.v3),
      });
      return;
    }

    const struct = this.text.struct?.(name) ?? structFact(name);
    if (!struct) throw new Error(`no schema facts of ${name}`);
    const doc: OpenApiDocument = {};
    // Register the definition before building its properties, because types may be recursive.
    this.definitions.set(name, doc);
    if (description) doc.description = description;
    doc.type = "object";

    const fields = struct.fields.filter((field) => !this.release.unknownFields[name]?.includes(field.name));
    const required = fields.filter((field) => field.required).map((field) => field.name);
    if (required.length) doc.required = required;
    if (fields.length) {
      fields.sort((a, b) => (a.name < b.name ? -1 : 1));
      doc.properties = Object.fromEntries(fields.map((field) => [field.name, this.buildProperty(name, field)]));
    }

    const gvk = this.groupVersionKinds(name, struct);
    if (gvk) doc["x-kubernetes-group-version-kind"] = gvk;
    if (struct.mapType) doc["x-kubernetes-map-type"] = struct.mapType;
    if (struct.unions) doc["x-kubernetes-unions"] = struct.unions;
  }

  /**
   * Returns a definition's x-kubernetes-group-version-kind. Some kinds, such as DeleteOptions, exist in every group
   * version. For those, the list depends on the document's scope. Source: apiserver pkg/server/routes filterScopedGVKs.
   */
  private groupVersionKinds(name: string, struct: StructFact): OpenApiDocument[] | undefined {
    if (!COMMON_KINDS.has(name)) return struct.gvk?.map(({ group, version, kind }) => ({ group, kind, version }));
    const kind = struct.go;
    if (this.scope.version === 3 && this.scope.groupVersion !== undefined) {
      const ownGvk = { group: this.scope.group ?? "", kind, version: this.scope.groupVersion };
      const core = { group: "", kind, version: "v1" };
      return ownGvk.group === "" && ownGvk.version === "v1" ? [core] : [core, ownGvk];
    }
    return this.text.groupVersions
      .filter(([group]) => this.scope.version === 2 || !SERVER_ONLY_GROUPS.has(group))
      .map(([group, version]) => ({ group, kind, version }));
  }

  private buildProperty(struct: string, field: FieldFact): OpenApiDocument {
    const description = this.text.field(struct, field.name);
    const { $ref, type, format, items, additionalProperties, ...rest } = this.buildTypeSchema(field.type);
    const withItemEnum = (item: unknown) =>
      item && field.itemEnum ? { ...(item as OpenApiDocument), enum: field.itemEnum } : item;
    const implicitDefault = field.type.k === "struct" && !field.pointer ? {} : undefined;
    const defaultValue = field.default !== undefined ? field.default : implicitDefault;
    // In v3, `$ref` may not have sibling keys, so it is wrapped in `allOf`.
    const needsAllOf =
      this.scope.version === 3 && $ref !== undefined && (description !== undefined || defaultValue !== undefined);
    const doc: OpenApiDocument = {
      description,
      type,
      format: field.format ?? format,
      default: this.scope.version === 3 ? defaultValue : undefined,
      enum: field.enum,
      items: withItemEnum(items),
      allOf: needsAllOf ? [{ $ref }] : undefined,
      additionalProperties: withItemEnum(additionalProperties),
      ...rest,
      $ref: needsAllOf ? undefined : $ref,
      "x-kubernetes-embedded-resource": field.embeddedResource,
      "x-kubernetes-list-map-keys": field.listMapKeys,
      "x-kubernetes-list-type": field.listType,
      "x-kubernetes-map-type": field.mapType,
      "x-kubernetes-patch-merge-key": field.patchMergeKey,
      "x-kubernetes-patch-strategy": field.patchStrategy?.join(","),
      "x-kubernetes-preserve-unknown-fields": field.preserveUnknown,
    };
    return dropUndefined(doc);
  }

  private buildTypeSchema(ref: TypeRef): OpenApiDocument {
    switch (ref.k) {
      case "scalar":
        return { ...SCALARS[ref.name] };
      case "special":
        return this.ref(SPECIAL_NAMES.get(ref.name) ?? ref.name);
      case "struct":
        return this.ref(ref.name);
      case "list":
        return { type: "array", items: this.buildElementSchema(ref.of) };
      case "map":
        return { type: "object", additionalProperties: this.buildElementSchema(ref.of) };
    }
  }

  /** Returns the schema of a list item or map value. In v3, a non-pointer element defaults to its Go zero value. */
  private buildElementSchema(ref: TypeRef): OpenApiDocument {
    const doc = this.buildTypeSchema(ref);
    if (this.scope.version === 2 || ref.ptr || this.release.features.OpenAPIItemsWithoutDefaults) return doc;
    const zero = goZeroValue(ref);
    if (zero === undefined) return doc;

    // `$ref` may not have a sibling key such as `default`, so wrap it in `allOf`. Source: kube-openapi builder3/util
    // WrapRefs.
    const { $ref, ...rest } = doc;
    return $ref === undefined ? { ...rest, default: zero } : { default: zero, allOf: [{ $ref }] };
  }
}

/** Removes keys without a value. */
function dropUndefined(doc: OpenApiDocument): OpenApiDocument {
  for (const key of Object.keys(doc)) if (doc[key] === undefined) delete doc[key];
  return doc;
}

function goZeroValue(ref: TypeRef): unknown {
  if (ref.k === "struct") return {};
  if (ref.k !== "scalar" || ref.name === "bytes") return undefined;
  if (ref.name === "string") return "";
  return ref.name === "bool" ? false : 0;
}
