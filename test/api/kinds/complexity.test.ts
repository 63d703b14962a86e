import { describe, expect, it } from "vitest";
import type { Kind } from "../../../api/kinds/kind.js";
import { findUncoveredRules } from "../../../api/kinds/rbac/escalation.js";
import { KINDS } from "../../../api/kinds/registry.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { MAX_FIELD_ERRORS } from "../../../api/machinery/field.js";
import { validateCreate, validateUpdate } from "../../../server/pipeline/write/strategy.js";
import { readGrowthFactor } from "../../support/reads.js";
import { defaultedObject } from "./support.js";

const list = <T>(count: number, item: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => item(i));
const map = (count: number, prefix: string): Record<string, string> =>
  Object.fromEntries(list(count, (i) => [`${prefix}${i}`, "1"]));
const kindOf = (name: string): Kind => KINDS.find(({ kind }) => kind === name) as Kind;

const pod = (spec: object, container: object = {}) => ({
  spec: { containers: [{ name: "a", image: "a", ...container }], ...spec },
});
const term = { topologyKey: "a", whenUnsatisfiable: "DoNotSchedule", maxSkew: 1 };
const items = (n: number) => list(n, (i) => ({ key: `k${i}`, path: `p${i}` }));
const ip = (i: number): string => `10.0.${i >> 8}.${i & 255}`;

type Row = readonly [name: string, kind: string, make: (count: number) => object];

const LISTS: readonly Row[] = [
  ["environment variables", "Pod", (n) => pod({}, { env: list(n, (i) => ({ name: `E${i}`, value: "v" })) })],
  ["containers", "Pod", (n) => ({ spec: { containers: list(n + 1, (i) => ({ name: `c${i}`, image: "a" })) } })],
  ["volumes", "Pod", (n) => pod({ volumes: list(n, (i) => ({ name: `v${i}`, emptyDir: {} })) })],
  ["files of a volume", "Pod", (n) => pod({ volumes: [{ name: "v", configMap: { name: "c", items: items(n) } }] })],
  [
    "files of a projected volume",
    "Pod",
    (n) => pod({ volumes: [{ name: "v", projected: { sources: [{ secret: { name: "s", items: items(n) } }] } }] }),
  ],
  ["ports of containers", "Pod", (n) => pod({}, { ports: list(n, (i) => ({ containerPort: 80, hostPort: i + 1 })) })],
  ["tolerations", "Pod", (n) => pod({ tolerations: list(n, (i) => ({ key: `k${i}`, operator: "Exists" })) })],
  [
    "spread constraints",
    "Pod",
    (n) => pod({ topologySpreadConstraints: list(n, (i) => ({ ...term, topologyKey: `k${i}` })) }),
  ],
  [
    "resource claims",
    "Pod",
    (n) => pod({ resourceClaims: list(n, (i) => ({ name: `c${i}`, resourceClaimName: "c" })) }),
  ],
  ["ports of a Service", "Service", (n) => ({ spec: { ports: list(n + 1, (i) => ({ name: `p${i}`, port: i + 1 })) } })],
  ["addresses of a Service", "Service", (n) => ({ spec: { ports: [{ port: 1 }], externalIPs: list(n, ip) } })],
  [
    "labels",
    "ConfigMap",
    (n) => ({
      metadata: { name: "x", namespace: "n", resourceVersion: "1", labels: map(n, "l"), annotations: map(n, "a") },
      data: map(n, "k"),
    }),
  ],
  ["rules", "Role", (n) => ({ rules: list(n, (i) => ({ apiGroups: [""], resources: [`r${i}`], verbs: ["get"] })) })],
  [
    "tolerations of a class",
    "RuntimeClass",
    (n) => ({ handler: "a", scheduling: { tolerations: list(n, (i) => ({ key: `k${i}`, operator: "Exists" })) } }),
  ],
];

describe("validation work", () => {
  it.each(LISTS)("grows linearly with the number of %s", (_name, name, make) => {
    const kind = kindOf(name);
    const object = (count: number) => defaultedObject(kind, make(count) as Record<string, unknown>);
    const create = readGrowthFactor(object, (given) => [
      validateCreate(kind, given, DEFAULT_RELEASE),
      kind.warnings?.(given),
    ]);
    const update = readGrowthFactor(
      (count) => [object(count), object(count)] as const,
      ([given, old]) => validateUpdate({ kind, subresource: "" }, given, old, DEFAULT_RELEASE),
    );
    expect([create < 5, update < 5], `${create}, ${update}`).toEqual([true, true]);
  });
});

describe("findUncoveredRules with huge RBAC rules", () => {
  const many = (prefix: string): string[] => list(3000, (i) => `${prefix}${i}`);
  it("does not expand every combination, and caps its result", () => {
    const wanted = [{ apiGroups: many("g"), resources: many("r"), verbs: many("v") }];
    expect(findUncoveredRules([{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }], wanted)).toEqual([]);
    expect(
      findUncoveredRules([{ apiGroups: ["*"], resources: ["*"], verbs: many("v").slice(1) }], wanted),
    ).toHaveLength(MAX_FIELD_ERRORS);
  });
});
