/**
 * Builds a Kind from a version of a CRD, with the same hooks as a built-in kind. Sources: apiextensions-apiserver
 * pkg/apiserver/customresource_handler.go, pkg/registry/customresource/{strategy,status_strategy}.go.
 */
import { hash } from "node:crypto";
import { cloneJson, setOwnProperty, stringifyLossless } from "../../machinery/exact.js";
import { formatGoValue, sameJson } from "../go-fmt.js";
import { compareVersions } from "../groups.js";
import {
  type Conversion,
  type CustomKindVersions,
  defaultCustomObject,
  type Kind,
  type ScaleSubresource,
  type StoredAs,
  type Verb,
  type ViewSubresource,
} from "../kind.js";
import type { ApiObject, Unstructured } from "../object.js";
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
  CustomResourceSubresourceScale,
  JSONSchemaProps,
} from "../schema/api/apiextensions.v1.js";
import type { CustomSchema, Structural } from "../schema/schema.js";
import { VIEW_VERBS } from "../status.js";
import { validateObjectMetaUpdate } from "../validation/metadata.js";
import { applyDefaults } from "./objects/defaults.js";
import { finalizerWarnings } from "./objects/finalizers.js";
import { compileJsonPath } from "./objects/jsonpath.js";
import { customPrinter } from "./objects/printer.js";
import { prune } from "./objects/prune.js";
import { createRuleValidator, ratchetedWarnings } from "./objects/rules.js";
import { nestedNumber, nestedText, splitFieldPath } from "./objects/scale.js";
import { type ObjectRules, validateObject, validateStatusUpdate } from "./objects/validate.js";
import { isMap, type JsonMap } from "./objects/values.js";
import { toStructural } from "./structural.js";

/** The verbs of a custom resource, in discovery order. Source: customresource_discovery_controller.go. */
const VERBS: readonly Verb[] = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];

/** Caches the kinds of each CRD, so that all its versions refer to the same storage kind. */
const versionsCache = new WeakMap<CustomResourceDefinition, DefinedVersions>();

/** Returns the served kinds of an established CRD. `convert` calls the CRD's conversion webhook, if it has one. */
export function kindsOf(definition: CustomResourceDefinition, convert?: Conversion): Kind[] {
  const versions = definition.spec.versions ?? [];
  // A CRD with only one version needs no conversion.
  if (convert && versions.length > 1 && !versionsCache.has(definition))
    versionsCache.set(definition, new DefinedVersions(definition, convert));
  return versions.filter(({ served }) => served).map(({ name }) => kindOf(definition, name));
}

/** Returns the kind of one of the CRD's versions, cached per CRD object. */
export function kindOf(definition: CustomResourceDefinition, version: string): Kind {
  let versions = versionsCache.get(definition);
  if (!versions) {
    versions = new DefinedVersions(definition);
    versionsCache.set(definition, versions);
  }
  return versions.find(`${definition.spec.group}/${version}`) as Kind;
}

/** The kinds of one CRD, by apiVersion. Each is built on first use. */
class DefinedVersions implements CustomKindVersions {
  readonly #kinds = new Map<string, Kind>();
  #versions: ReadonlyMap<string, CustomResourceDefinitionVersion> | undefined;

  constructor(
    private readonly definition: CustomResourceDefinition,
    readonly convert?: Conversion,
  ) {}

  get all(): readonly Kind[] {
    const { group, versions } = this.definition.spec;
    return (versions ?? []).map(({ name }) => this.find(`${group}/${name}`) as Kind);
  }

  find(apiVersion: string): Kind | undefined {
    const cached = this.#kinds.get(apiVersion);
    if (cached) return cached;

    const { group, versions } = this.definition.spec;
    this.#versions ??= new Map(versions?.map((version) => [`${group}/${version.name}`, version]));
    const version = this.#versions.get(apiVersion);
    if (!version) return undefined;

    const kind = makeKind(this.definition, version, this);
    this.#kinds.set(apiVersion, kind);
    return kind;
  }
}

/** Parses the schema on first use, because many CRDs never have an object. */
class LazySchema implements CustomSchema {
  readonly builtIn = false;
  #structural: Structural | undefined;
  #digest: string | undefined;

  constructor(
    readonly name: string,
    private readonly props: JSONSchemaProps,
    private readonly origin: object,
  ) {}

  get digest(): string {
    this.#digest ??= hash("sha256", stringifyLossless(this.origin), "base64");
    return this.#digest;
  }

  get structural(): Structural {
    this.#structural ??= toStructural(this.props);
    return this.#structural;
  }
}

/** The getters postpone parsing the schema until an object is validated. */
const lazyObjectRules = (schema: LazySchema, scale: CustomResourceSubresourceScale | undefined): ObjectRules => ({
  get schema() {
    return schema.structural;
  },
  scale,
  get validateRules() {
    return createRuleValidator(schema.structural);
  },
});

function makeKind(
  definition: CustomResourceDefinition,
  version: CustomResourceDefinitionVersion,
  versions: CustomKindVersions,
): Kind {
  const { spec, status } = definition;
  const { group } = spec;
  const names = status?.acceptedNames?.plural ? status.acceptedNames : spec.names;
  const { subresources, selectableFields } = version;

  const reversedGroup = group.split(".").reverse().join(".");
  const schema = new LazySchema(
    `${reversedGroup}.${version.name}.${names.kind}`,
    version.schema?.openAPIV3Schema ?? { "x-kubernetes-preserve-unknown-fields": true },
    { group, names, scope: spec.scope, version },
  );
  const rules = lazyObjectRules(schema, subresources?.scale);
  const defaults = (object: ApiObject): void => applyDefaults(object, schema.structural);
  const storageVersion = spec.versions?.find((item) => item.storage);
  // `readBack` applies the defaults that an object gets when it is read from storage. Only the storage version needs
  // it, because objects of other versions get those defaults when they are converted for storage.
  const readBack = storageVersion?.name === version.name ? defaults : undefined;

  return {
    group,
    version: version.name,
    kind: names.kind,
    resource: names.plural,
    singular: names.singular || names.kind.toLowerCase(),
    shortNames: names.shortNames,
    categories: names.categories,
    listKind: names.listKind || `${names.kind}List`,
    namespaced: spec.scope === "Namespaced",
    verbs: VERBS,
    schema,
    storagePath: `${group}/${names.plural}`,
    storedAs:
      storageVersion && storageVersion.name !== version.name
        ? storedAs(versions.find(`${group}/${storageVersion.name}`) as Kind, `${group}/${version.name}`, schema)
        : undefined,
    versions,
    defaults,
    readBack,
    metadataRules: "plain",
    validate: (object, _release, metadataErrors) => validateObject(rules, object, metadataErrors),
    validateUpdate(object, old) {
      const errors = validateObjectMetaUpdate(object.metadata, old.metadata);
      return [...errors, ...validateObject(rules, object, errors, old)];
    },
    warnings: (object, old) => [...ratchetedWarnings(object), ...finalizerWarnings(object, old)],
    // Any change outside the metadata increments the generation. With a status subresource, changes to the status
    // have already been discarded.
    generation: (object, old) => !sameJson({ ...object, metadata: undefined }, { ...old, metadata: undefined }),
    allowUnconditionalUpdate: false,
    status: subresources?.status ? createStatusSubresource(rules, readBack) : undefined,
    scale: subresources?.scale && createScaleSubresource(subresources.scale, spec),
    selectable: Object.fromEntries(
      (selectableFields ?? []).map(({ jsonPath: path }) => [path.replace(/^\./, ""), createFieldGetter(path)]),
    ),
    printer: customPrinter(version.additionalPrinterColumns),
    deprecated: version.deprecated
      ? version.deprecationWarning || defaultDeprecationWarning(definition, version.name)
      : undefined,
  };
}

/** Creates the status subresource. It accepts changes only to the status and managedFields. */
const createStatusSubresource = (rules: ObjectRules, readBack: Kind["readBack"]): ViewSubresource<Unstructured> => ({
  name: "status",
  verbs: VIEW_VERBS,
  resetFields: [["metadata"], ["spec"]],
  prepareForUpdate(object, old) {
    const { managedFields } = object.metadata;
    for (const key of new Set([...Object.keys(object), ...Object.keys(old)])) {
      if (key !== "status") setOwnProperty(object, key, old[key]);
    }
    object.metadata = { ...old.metadata, managedFields };
    // Reapply the defaults of a removed status, as upstream does when it reads the object from storage.
    if (object.status === undefined) readBack?.(object);
  },
  validateUpdate(object, old) {
    const errors = validateObjectMetaUpdate(object.metadata, old.metadata);
    return [...errors, ...validateStatusUpdate(rules, object, old, errors)];
  },
  warningsOnUpdate: (object) => [...ratchetedWarnings(object)],
});

/** Returns a getter for a selectable field's string value, which is "" if the field is absent. */
function createFieldGetter(path: string): (object: ApiObject) => string {
  const find = compileJsonPath(path);
  return (object) => {
    const value = find?.(object)[0];
    return value === undefined || value === null ? "" : formatGoValue(value);
  };
}

/** Reads a replica count, truncated to int32. Returns undefined if it is missing or invalid. */
function readReplicaCount(object: ApiObject, path: string): number | undefined {
  const found = nestedNumber(object, path);
  return "fault" in found || found.value === undefined ? undefined : Number(found.value) | 0;
}

function createScaleSubresource(
  { specReplicasPath, statusReplicasPath, labelSelectorPath }: CustomResourceSubresourceScale,
  { group, versions }: CustomResourceDefinition["spec"],
): ScaleSubresource {
  const replicasPath = splitFieldPath(specReplicasPath);
  return {
    replicasPath,
    replicasPaths: Object.fromEntries(
      (versions ?? []).map(({ name, subresources }) => [
        `${group}/${name}`,
        subresources?.scale ? splitFieldPath(subresources.scale.specReplicasPath) : null,
      ]),
    ),
    findFieldError(object) {
      const found = [nestedNumber(object, specReplicasPath), nestedNumber(object, statusReplicasPath)];
      if (labelSelectorPath) found.push(nestedText(object, labelSelectorPath));
      for (const result of found) if ("fault" in result) return result.fault;
      return undefined;
    },
    getReplicas: (object) => readReplicaCount(object, specReplicasPath),
    setReplicas(object, replicas) {
      let parent: JsonMap = object;
      for (const part of replicasPath.slice(0, -1)) {
        if (!isMap(parent[part])) setOwnProperty(parent, part, {});
        parent = parent[part] as JsonMap;
      }
      setOwnProperty(parent, replicasPath[replicasPath.length - 1], replicas);
    },
    getStatusReplicas: (object) => readReplicaCount(object, statusReplicasPath) ?? 0,
    getSelector(object) {
      if (!labelSelectorPath) return "";
      const found = nestedText(object, labelSelectorPath);
      return "fault" in found ? "" : ((found.value as string | undefined) ?? "");
    },
  };
}

/** Creates the conversion for a CRD without a webhook, whose versions differ only in apiVersion and schema. */
const storedAs = (kind: Kind, apiVersion: string, schema: LazySchema): StoredAs => ({
  kind,
  toStored(object) {
    const stored = inVersion(object, `${kind.group}/${kind.version}`, (kind.schema as CustomSchema).structural);
    // Apply the storage version's defaults now. Upstream applies them when it reads the object from storage.
    defaultCustomObject(kind, stored);
    return stored;
  },
  fromStored: (object) => inVersion(object, apiVersion, schema.structural),
});

/** Copies an object with another apiVersion, and drops the fields that this version's schema lacks. */
function inVersion(object: ApiObject, apiVersion: string, structural: Structural | undefined): ApiObject {
  const { metadata, ...rest } = object;
  const converted: ApiObject = { ...cloneJson(rest), apiVersion, metadata };
  prune(converted, structural);
  return converted;
}

/**
 * Builds the default warning for a deprecated version. It suggests the newest served version that is not deprecated, if
 * that is newer. Source: defaultDeprecationWarning.
 */
function defaultDeprecationWarning({ spec }: CustomResourceDefinition, version: string): string {
  const { group, names, versions } = spec;
  const newerVersions = (versions ?? [])
    .filter((item) => item.served && !item.deprecated && compareVersions(item.name, version) < 0)
    .map(({ name }) => name);
  const [newest] = newerVersions.sort(compareVersions);
  const advice = newest ? `; use ${group}/${newest} ${names.kind}` : "";
  return `${group}/${version} ${names.kind} is deprecated${advice}`;
}
