import type { BenchDocument } from "./api.js";

/** Generates CRDs about as large as those of real operators, and objects for them. */

const TEXT =
  "What is to be done with it, told in so many words that people who read the reference know what to write here, and what follows from it.";
/** The levels of nested objects below `spec`, and the objects in each. */
const DEPTH = 3;
const BRANCHES = 2;

const described = (what: string, schema: BenchDocument): BenchDocument => ({
  description: `${what}. ${TEXT}`,
  ...schema,
});

/** An object with scalars, a list, a map, a rule and nested objects. */
function branch(name: string, depth: number): BenchDocument {
  const below =
    depth === 0
      ? []
      : Array.from({ length: BRANCHES }, (_, i) => [`part${i}`, branch(`Part ${i} of ${name}`, depth - 1)]);
  return described(name, {
    type: "object",
    required: ["mode"],
    properties: {
      mode: described("The mode", { type: "string", enum: ["Always", "Never"], default: "Always" }),
      image: described("The image", { type: "string", maxLength: 253, pattern: "^[a-z0-9]([-a-z0-9./:]*[a-z0-9])?$" }),
      replicas: described("How many", { type: "integer", format: "int32", minimum: 0, maximum: 1000 }),
      hosts: described("The hosts", { type: "array", maxItems: 20, items: { type: "string", maxLength: 253 } }),
      labels: described("The labels", { type: "object", additionalProperties: { type: "string" } }),
      ...Object.fromEntries(below),
    },
    "x-kubernetes-validations": [
      { rule: "self.mode != 'Never' || !has(self.replicas)", message: "who never runs has no replicas" },
    ],
  });
}

/** Definitions `first` to `first + count - 1`, ten in each group; each has a different schema. */
export const definitions = (first: number, count: number): BenchDocument[] =>
  Array.from({ length: count }, (_, i) => {
    const number = first + i;
    const group = `group${Math.floor(number / 10)}.bench.example.com`;
    const condition = { type: "object", properties: { type: { type: "string" }, status: { type: "string" } } };
    const status = { type: "object", properties: { conditions: { type: "array", items: condition } } };
    const openAPIV3Schema = { type: "object", properties: { spec: branch(`Thing ${number}`, DEPTH), status } };
    return {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `thing${number}s.${group}` },
      spec: {
        group,
        scope: "Namespaced",
        names: {
          plural: `thing${number}s`,
          singular: `thing${number}`,
          kind: `Thing${number}`,
          listKind: `Thing${number}List`,
        },
        versions: [
          { name: "v1", served: true, storage: true, schema: { openAPIV3Schema }, subresources: { status: {} } },
        ],
      },
    };
  });

/** The path of a definition's objects. */
export const resourceOf = ({ spec }: BenchDocument, namespace?: string): string =>
  `/apis/${spec.group}/${spec.versions[0].name}/${namespace === undefined ? "" : `namespaces/${namespace}/`}${spec.names.plural}`;

const LABELS = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`setting-${i}`, `the value of setting ${i}`]));
const IMAGE = "registry.example.com/team/thing:1.25.3";

export const customObject = ({ spec }: BenchDocument, name: string): BenchDocument => ({
  apiVersion: `${spec.group}/${spec.versions[0].name}`,
  kind: spec.names.kind,
  metadata: { name },
  spec: {
    mode: "Always",
    image: IMAGE,
    replicas: 3,
    hosts: ["a.example.com", "b.example.com"],
    labels: LABELS,
    part0: { mode: "Never" },
  },
});

/** A ConfigMap with the same content. */
export const sameAsConfigMap = (name: string): BenchDocument => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data: {
    mode: "Always",
    image: IMAGE,
    replicas: "3",
    hosts: "a.example.com,b.example.com",
    ...LABELS,
    part0: "mode: Never",
  },
});
