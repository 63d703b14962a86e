/** Selects the fields of an update that other objects can depend on, and the values that may be shown. Pure. */
import { isObject } from "../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { listChanges } from "../updates/changes.js";
import type { ChangedField } from "./types.js";

/** The kinds whose labels are selected, or whose annotations are settings. Helm and kubectl rewrite those of any object. */
const READ_METADATA: Readonly<Partial<Record<string, readonly string[]>>> = {
  Ingress: ["annotations"],
  Namespace: ["labels"],
  Node: ["labels"],
  Pod: ["labels", "annotations"],
  Service: ["annotations"],
  StorageClass: ["annotations"],
};

/**
 * The texts that may be shown. Charts copy passwords into variables, arguments, annotations and ConfigMaps, so this lists
 * what cannot hold one.
 */
const PLAIN_FIELDS = [
  /\.(image|port|targetPort|type|serviceAccountName|claimName|secretName|storageClassName|ingressClassName)$/,
  /\.(selector|nodeSelector|matchLabels|labels|limits|requests|hard)(\.|$)/,
  /\.(configMap|configMapRef|secretRef|service|port|roleRef)\.name$/,
  /\.(configMapKeyRef|secretKeyRef)\.(name|key)$/,
  /\.(verbs|resources|apiGroups|policyTypes)$/,
];
/** The keys of these maps are the user's, and may look like a plain field. */
const FREE_FORM_FIELD = /(^|\.)(data|binaryData|annotations|parameters|volumeAttributes|options)(\.|$)/;
const ITEM_NAME = /\[[^\]]*\]/g;
const MAX_VALUE_LENGTH = 80;

function formatValue(field: string, value: unknown): string | undefined {
  const path = field.replace(ITEM_NAME, "");
  if (FREE_FORM_FIELD.test(path) || path.endsWith(".value")) return undefined;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (!PLAIN_FIELDS.some((pattern) => pattern.test(path))) return undefined;
  if (typeof value === "string") return value.length <= MAX_VALUE_LENGTH ? value : undefined;
  if (!isObject(value) && !Array.isArray(value)) return undefined;
  const entries = Object.entries(value);
  if (!entries.every(([, item]) => typeof item === "string")) return undefined;
  const text = entries.map(([key, item]) => (Array.isArray(value) ? item : `${key}=${item}`)).join(",");
  return text !== "" && text.length <= MAX_VALUE_LENGTH ? text : undefined;
}

function withoutBookkeeping(kind: string, object: ApiObject): ApiObject {
  const { metadata, status: _, ...rest } = object as ApiObject & { status?: unknown };
  const read = READ_METADATA[kind]?.map((field) => [field, Reflect.get(metadata, field)]);
  return { ...rest, metadata: Object.fromEntries(read ?? []) };
}

/** The fields of the spec come before those of the metadata. A custom kind may keep a secret in any field. */
export function listChangedFields(
  kind: string,
  isBuiltIn: boolean,
  before: ApiObject,
  after: ApiObject,
): ChangedField[] {
  const changes = listChanges(withoutBookkeeping(kind, before), withoutBookkeeping(kind, after));
  const isMetadata = ({ field }: ChangedField): number => Number(/(^|\.)metadata\./.test(field));
  return changes
    .map(({ field, from, to }): ChangedField => {
      const [old, value] = [from, to].map((each) => (isBuiltIn ? formatValue(field, each) : undefined));
      if (from === undefined) return { field, change: "added", ...(value && { to: value }) };
      if (to === undefined) return { field, change: "removed", ...(old && { from: old }) };
      return { field, change: "changed", ...(old && value && { from: old, to: value }) };
    })
    .sort((a, b) => isMetadata(a) - isMetadata(b));
}
