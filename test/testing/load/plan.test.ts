import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { parseLoadDescription, readDescription } from "../../../testing/load/description.js";
import { distributeSelections, type LoadStep, planLoad } from "../../../testing/load/plan.js";
import { type LoadRate, requestTimes } from "../../../testing/load/rate.js";
import { compileTemplate } from "../../../testing/load/template.js";

const AT = { folder: "/", name: "Shop 2" };
const DEPLOYMENT = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: { replicas: "{{2..6}}" },
};
const planOf = async (more: object, batchSize?: number): Promise<LoadStep[]> => [
  ...planLoad(await parseLoadDescription(more, AT), batchSize),
];
const describeStep = ({ sendAtMs: at, verb, name, namespaceNumber: namespace, body }: LoadStep): string =>
  JSON.stringify([at, verb, name, namespace, body]);

describe("a load plan", () => {
  const busy = {
    seed: 7,
    namespaces: 3,
    rate: 20,
    rounds: 3,
    objects: [{ count: 40, scale: "30%", update: "150%", delete: "25%", template: DEPLOYMENT }],
  };

  it("is deterministic for a seed, and differs between seeds", async () => {
    const first = (await planOf(busy)).map(describeStep);
    expect((await planOf(busy)).map(describeStep)).toEqual(first);
    expect((await planOf({ ...busy, seed: 8 })).map(describeStep)).not.toEqual(first);
  });
  it.each([undefined, 20, 1])(
    "has exactly the configured percentages in each round (batch size %s)",
    async (batchSize) => {
      const steps = await planOf(busy, batchSize);
      const count = (verb: string): number => steps.filter((step) => step.verb === verb).length;
      // each round recreates what the previous one deleted
      expect(["create", "scale", "update", "delete"].map(count)).toEqual([60, 36, 180, 30]);
    },
  );
  it.each([undefined, 20])(
    "changes only existing objects, and never reuses a name (batch size %s)",
    async (batchSize) => {
      const living = new Set<string>();
      const ever = new Set<string>();
      for (const { verb, name, namespaceNumber: namespace } of await planOf(busy, batchSize)) {
        const object = `${namespace}/${name}`;
        if (verb === "create") {
          expect(ever).not.toContain(name);
          ever.add(name);
          living.add(object);
        } else expect(living).toContain(object);
        if (verb === "delete") living.delete(object);
      }
      expect(living.size).toBe(30);
      expect(new Set([...living].map((object) => object.split("/")[0]))).toEqual(new Set(["1", "2", "3"]));
    },
  );
  it("is generated lazily, and interleaves the templates", async () => {
    const objects = [
      { template: { apiVersion: "v1", kind: "Secret" } },
      { count: 1_000_000, update: "99999%", template: DEPLOYMENT },
    ];
    const [first, second] = planLoad(await parseLoadDescription({ objects }, AT));
    expect([first.name, second.name]).toEqual(["secret-1", "web-1"]);
  });
  it("scales to between 50 and 150 percent of the original replicas", async () => {
    const sizes = new Map<string, number>();
    for (const { verb, name, body } of await planOf({ ...busy, rounds: 20 })) {
      const { replicas = 0 } = (body as { spec?: { replicas: number } } | undefined)?.spec ?? {};
      const size = sizes.get(name) ?? 0;
      if (verb === "create") sizes.set(name, replicas);
      else if (verb === "scale") expect(replicas >= size / 2 && replicas <= Math.ceil(size * 1.5)).toBe(true);
    }
    expect(sizes.size).toBe(230);
  });
  it("stops after creating its objects if the rounds have no operations, even with `rounds: forever`", async () => {
    expect(await planOf({ rounds: "forever", objects: [{ count: 5, template: DEPLOYMENT }] })).toHaveLength(5);
  });
  it("labels its objects, and names them after the template", async () => {
    const [{ name, body }] = await planOf({
      objects: [
        { template: { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "other", labels: { a: "b" } } } },
      ],
    });
    expect([name, body]).toEqual([
      "configmap-1",
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "configmap-1", labels: { a: "b", "mockube.dev/load": "shop-2" } },
      },
    ]);
  });
  it("strips status and server-set metadata from a template", async () => {
    const metadata = {
      name: "a",
      namespace: "b",
      uid: "c",
      resourceVersion: "1",
      creationTimestamp: "2026-01-01T00:00:00Z",
      ownerReferences: [{ name: "d" }],
    };
    const [{ body }] = await planOf({
      name: "x",
      objects: [{ template: { ...DEPLOYMENT, metadata, spec: { replicas: 2 }, status: { replicas: 2 } } }],
    });
    expect(body).toEqual({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "a-1", labels: { "mockube.dev/load": "x" } },
      spec: { replicas: 2 },
    });
  });
  it("selects the requested share of objects, with selection counts that differ by at most one", () => {
    for (const [share, count, sum] of [
      [0.3, 10, 3],
      [1, 4, 4],
      [2.5, 4, 10],
      [0, 4, 0],
    ]) {
      const times = distributeSelections(share, { from: 0, to: count }, seededRandom(3));
      expect(times.reduce((a, b) => a + b, 0)).toBe(sum);
      expect(Math.max(...times) - Math.min(...times)).toBeLessThanOrEqual(1);
    }
  });
});

describe("the request schedule", () => {
  const first = (rate: Partial<LoadRate>, count: number): number[] => {
    const moments: number[] = [];
    for (const at of requestTimes({ rate: 0, burst: 1, stages: [], ...rate }))
      if (moments.push(Math.round(at)) === count) break;
    return moments;
  };
  it("follows a constant rate", () => expect(first({ rate: 10 }, 4)).toEqual([0, 100, 200, 300]));
  it("groups requests into bursts at the same average rate", () =>
    expect(first({ rate: 10, burst: 3 }, 7)).toEqual([0, 0, 0, 300, 300, 300, 600]));
  it("ramps through the stages, and ends at rate 0", () => {
    const ramps = [
      { seconds: 10, target: 10 },
      { seconds: 5, target: 10 },
      { seconds: 10, target: 0 },
    ];
    const moments = first({ stages: ramps }, 1000);
    const within = (from: number, to: number): number =>
      moments.filter((at) => at >= from * 1000 && at < to * 1000).length;
    expect([within(0, 5), within(5, 10), within(10, 15), within(15, 20), within(20, 25)]).toEqual([13, 37, 50, 38, 12]);
    expect(moments).toEqual(moments.toSorted((a, b) => a - b));
  });
  it("continues at the rate of the last stage", () =>
    expect(first({ rate: 1, stages: [{ seconds: 1, target: 3 }] }, 5)).toEqual([0, 618, 1000, 1333, 1667]));
});

describe("compileTemplate", () => {
  const fill = (value: unknown) => compileTemplate(value)(4, seededRandom(1));
  it("fills a lone placeholder with a number, and an embedded one with text", () => {
    expect(fill({ a: "{{index}}", b: "no {{ index }} of {{3..3}}", c: [{ d: "{{x|x}}" }], e: 1 })).toEqual({
      a: 4,
      b: "no 4 of 3",
      c: [{ d: "x" }],
      e: 1,
    });
  });
  it("leaves the template syntax of other tools unchanged", () => {
    for (const text of [
      "{{ .Value | humanize }}",
      '{{ $labels.pod }}: {{ printf "a" | quote }}',
      "{{workflow.name}}",
      "{{if .a}}b{{end}}",
    ])
      expect(fill(text)).toBe(text);
    expect(fill("{{ .Value }} of {{index}}")).toBe("{{ .Value }} of 4");
  });
  it.each(["{{name}}", "{{5..1}}", "{{}}"])("rejects the placeholder %s", (text) =>
    expect(() => fill(text)).toThrow(/is not a valid placeholder: use \{\{index\}\}/),
  );
});

describe("an invalid load description", () => {
  it("is reported with file and line if a template has several documents", async () => {
    const folder = await mkdtemp(path.join(os.tmpdir(), "load-"));
    const file = path.join(folder, "shop.yaml");
    try {
      await writeFile(
        path.join(folder, "two.yaml"),
        "# both\n---\napiVersion: v1\nkind: Pod\n---\napiVersion: v1\nkind: Service\n",
      );
      await writeFile(file, "---\nobjects: [{ template: two.yaml }]\n");
      await expect(readDescription(file)).rejects.toThrow(
        `${file}: ${path.join(folder, "two.yaml")}, line 6: a second document begins here`,
      );
    } finally {
      await rm(folder, { recursive: true });
    }
  });
  const entry = { template: DEPLOYMENT };
  it.each<[name: string, given: unknown, message: string]>([
    ["a list at the top level", [], "the description: needs fields"],
    ["no objects", { objects: [] }, "objects: name at least one template"],
    ["an unknown field", { rat: 3, objects: [entry] }, "the description: unknown field rat; valid fields: name, seed,"],
    ["a rate of 0", { rate: 0, objects: [entry] }, "rate: must be a number of requests per second"],
    [
      "a duration without a unit",
      { stages: [{ duration: 30, target: 5 }], objects: [entry] },
      "stages[0].duration: must be a duration such as 30s",
    ],
    [
      "a scale that is not a percentage",
      { objects: [{ ...entry, scale: 30 }] },
      "objects[0].scale: must be a percentage of the objects, such as 30%",
    ],
    [
      "deleting more than all objects",
      { objects: [{ ...entry, delete: "200%" }] },
      "objects[0].delete: an object can be deleted only once",
    ],
    [
      "a template without apiVersion",
      { objects: [{ template: { kind: "Pod" } }] },
      "objects[0].template: needs an apiVersion and a kind",
    ],
    [
      "an unknown placeholder",
      { objects: [{ template: { ...DEPLOYMENT, spec: "{{x}}" } }] },
      "objects[0]: {{x}} is not a valid placeholder",
    ],
    ["an upper-case name", { name: "Shop", objects: [entry] }, "name: must be at most 50 lowercase letters"],
  ])("is rejected for %s", async (_name, given, message) => {
    await expect(parseLoadDescription(given, AT)).rejects.toThrow(message);
  });
});
