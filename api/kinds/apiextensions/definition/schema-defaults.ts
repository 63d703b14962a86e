/**
 * Validates a schema's default values against that schema. Source: apiextensions-apiserver
 * pkg/apiserver/schema/defaulting/validation.go.
 */
import { cloneJson } from "../../../machinery/exact.js";
import { type FieldError, invalid } from "../../../machinery/field.js";
import type { Structural } from "../../schema/schema.js";
import { coerceEmbedded, validateEmbedded } from "../objects/embedded.js";
import { printValue } from "../objects/go-text.js";
import { readTypedMetadata } from "../objects/metadata.js";
import { defaultsSchema } from "../objects/openapi/for-defaults.js";
import { hasDefault, pruneUnknownFields } from "../objects/prune.js";
import { validateSchema } from "../objects/validate.js";
import type { JsonMap } from "../objects/values.js";
import { validateDefault } from "../rules/validate.js";
import { isPlainScalar } from "./walk.js";

const META_FIELDS = new Set(["metadata", "apiVersion", "kind"]);

const asResource = (schema: Structural): Structural =>
  schema.props["x-kubernetes-embedded-resource"]
    ? schema
    : { ...schema, props: { ...schema.props, "x-kubernetes-embedded-resource": true } };

function withPathPrefix(error: FieldError, path: string): FieldError {
  // An error about the value itself has the path `<nil>`.
  const subPath = error.field === "<nil>" ? "" : error.field;
  const needsDot = path !== "" && subPath !== "" && !subPath.startsWith("[");
  return { ...error, field: needsDot ? `${path}.${subPath}` : path + subPath };
}

/** Validates the metadata of the resources embedded in the value at `path`. */
function metadataErrors(value: unknown, schema: Structural, path: string): FieldError[] {
  const { fault } = coerceEmbedded(value as JsonMap, schema, readTypedMetadata);
  const errors = fault ? [fault] : validateEmbedded(value as JsonMap, schema);
  return errors.map((error) => withPathPrefix(error, path));
}

const ruleErrors = (value: unknown, schema: Structural, path: string): FieldError[] =>
  validateDefault(schema, value).map((error) => withPathPrefix(error, path));

/** A schema node and its position in the nearest enclosing resource. */
interface DefaultSite {
  readonly node: Structural;
  readonly path: string;
  readonly resource: Structural;
  /** The property names that lead from the resource to the node. Null stands for a list item. */
  readonly steps: readonly (string | null)[];
}

/** Appends the sites at or below `site` that have a default. */
function findDefaults(site: DefaultSite, found: DefaultSite[]): void {
  if (hasDefault(site.node)) found.push(site);
  const childSite = (node: Structural, path: string, step: string | null): DefaultSite =>
    node.props["x-kubernetes-embedded-resource"]
      ? { node, path, resource: node, steps: [] }
      : { node, path, resource: site.resource, steps: [...site.steps, step] };
  const { items, properties } = site.node;
  if (items) findDefaults(childSite(items, `${site.path}.items`, null), found);
  for (const [name, property] of properties) {
    if (!isPlainScalar(property.props))
      findDefaults(childSite(property, `${site.path}.properties[${name}]`, name), found);
  }
}

/** Validates a default for a part of a resource's metadata, by building the smallest resource that has it. */
function sampleResourceErrors({ node, resource, steps }: DefaultSite, path: string): FieldError[] {
  const content = steps.reduceRight<unknown>(
    (inner, step) => (step === null ? [inner] : { [step]: inner }),
    cloneJson(node.props.default),
  );
  const sample = { apiVersion: "validation/v1", kind: "Validation", ...(content as JsonMap) };
  const texts = metadataErrors(sample, resource, "").map(({ field, message }) => `${field}: ${message}`);
  if (texts.length === 0) return [];
  const detail = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
  return [invalid(path, printValue(node.props.default), `must result in valid metadata: ${detail}`)];
}

function judgeDefault(site: DefaultSite, rejectUnknownFields: boolean): FieldError[] {
  const { node } = site;
  const path = `${site.path}.default`;
  const isMetadata = META_FIELDS.has(site.steps[0] ?? "");
  const value = cloneJson(node.props.default);
  const hasUnknownFields = rejectUnknownFields && !isMetadata && pruneUnknownFields(cloneJson(value), node).length > 0;
  const unknownErrors = hasUnknownFields ? [invalid(path, printValue(value), "must not have unknown fields")] : [];

  // Each stage relies on the ones before it.
  let errors = isMetadata ? sampleResourceErrors(site, path) : metadataErrors(value, node, path);
  if (errors.length === 0)
    errors = validateSchema(value, { ...node, props: defaultsSchema(node.props) }, undefined, path);
  if (errors.length === 0) errors = ruleErrors(value, node, path);
  return [...unknownErrors, ...errors];
}

export function validateDefaults(root: Structural, path: string, rejectUnknownFields: boolean): FieldError[] {
  const resource = asResource(root);
  const sites: DefaultSite[] = [];
  findDefaults({ node: resource, path, resource, steps: [] }, sites);
  return sites.flatMap((site) => judgeDefault(site, rejectUnknownFields));
}

/** Whether a default contains fields that the schema does not have. */
export function hasUnprunedDefaults(schema: Structural): boolean {
  if (hasDefault(schema) && pruneUnknownFields(cloneJson(schema.props.default), schema).length > 0) return true;
  const { properties, additional, items } = schema;
  return [...properties.values(), additional, items].some(
    (child) => typeof child === "object" && hasUnprunedDefaults(child),
  );
}
