/** Sequences of user actions on a StatefulSet. The cluster settles after each action. */
import type { TestPipeline } from "../../../server/pipeline/test-pipeline.js";
import { type Arena, BROKEN } from "./arena.js";

export interface Setting {
  readonly management: "OrderedReady" | "Parallel";
  readonly strategy: keyof typeof STRATEGIES;
}

const STRATEGIES = {
  RollingUpdate: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
  partition: { type: "RollingUpdate", rollingUpdate: { partition: 2 } },
  OnDelete: { type: "OnDelete" },
} as const;

export const SETTINGS: readonly Setting[] = (["OrderedReady", "Parallel"] as const).flatMap((management) =>
  (Object.keys(STRATEGIES) as Setting["strategy"][]).map((strategy) => ({ management, strategy })),
);

export type UserAction = readonly [what: string, run: (pipeline: TestPipeline, arena: Arena) => unknown];

export const template = (image: string) => ({
  metadata: { labels: { app: "web" } },
  // bound at creation, so that deletion is graceful
  spec: { nodeName: "node", containers: [{ name: "c", image }] },
});

export const create = (setting: Setting, spec: object = {}): UserAction => [
  "create",
  (pipeline) =>
    pipeline.create("statefulsets/web", {
      spec: {
        replicas: 3,
        serviceName: "nginx",
        selector: { matchLabels: { app: "web" } },
        template: template("nginx:1"),
        podManagementPolicy: setting.management,
        updateStrategy: STRATEGIES[setting.strategy],
        volumeClaimTemplates: [
          {
            metadata: { name: "data" },
            spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
          },
        ],
        ...spec,
      },
    }),
];
export const change = (what: string, spec: object): UserAction => [
  what,
  (pipeline) => pipeline.patch("statefulsets/web", { spec }),
];
export const scale = (replicas: number): UserAction => change(`scale to ${replicas}`, { replicas });
export const image = (value: string): UserAction => change(`image ${value}`, { template: template(value) });
export const retention = (whenDeleted: string, whenScaled: string): UserAction =>
  change(`retention ${whenDeleted}/${whenScaled}`, {
    persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled },
  });
const drop = (name: string): UserAction => [
  `delete ${name} by hand`,
  (pipeline) => pipeline.has(`pods/${name}`) && pipeline.remove(`pods/${name}`),
];
const ends = (name: string, phase: string): UserAction => [
  `${name} ${phase}`,
  (_, arena) => arena.report(name, phase, false),
];
const label = (name: string, app: string): UserAction => [
  `${name} is labelled ${app}`,
  (pipeline) => pipeline.patch(`pods/${name}`, { metadata: { labels: { app } } }),
];
const orphan = (name: string): UserAction => [
  `${name} loses its owner`,
  (pipeline) => pipeline.patch(`pods/${name}`, { metadata: { ownerReferences: null } }),
];
const remove = (): UserAction => ["delete the set", (pipeline) => pipeline.remove("statefulsets/web")];

type Scenario = (setting: Setting) => readonly UserAction[];

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "scaling out and in": (s) => [create(s), scale(5), scale(1), scale(3), scale(0), scale(2)],
  "update and rollback": (s) => [create(s), image("nginx:2"), image("nginx:1"), scale(4)],
  "pods deleted by hand while a partition holds an update back": (s) => [
    create(s),
    image("nginx:2"),
    drop("web-0"),
    drop("web-1"),
    drop("web-2"),
  ],
  "a decreasing partition": (s) => [
    create(s),
    image("nginx:2"),
    change("partition 1", { updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } } }),
    drop("web-0"),
    change("partition 0", { updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0 } } }),
  ],
  "rollback of a broken image": (s) => [
    create(s),
    image(BROKEN),
    scale(4),
    image("nginx:1"),
    drop("web-2"),
    drop("web-1"),
    drop("web-0"),
    drop("web-3"),
  ],
  "terminated pods": (s) => [
    create(s),
    ends("web-1", "Failed"),
    ends("web-0", "Succeeded"),
    image("nginx:2"),
    ends("web-2", "Failed"),
  ],
  minReadySeconds: (s) => [create(s, { minReadySeconds: 10 }), image("nginx:2"), scale(4), scale(1)],
  "ordinals.start": (s) => [
    create(s, { ordinals: { start: 2 } }),
    change("start 1", { ordinals: { start: 1 } }),
    image("nginx:2"),
    scale(2),
  ],
  "retained claims": (s) => [create(s), scale(1), scale(3), remove(), create(s)],
  "whenScaled Delete": (s) => [create(s), retention("Retain", "Delete"), scale(1), scale(3), remove(), create(s)],
  "whenDeleted Delete": (s) => [create(s), retention("Delete", "Retain"), scale(1), scale(3), remove(), create(s)],
  "whenScaled and whenDeleted Delete": (s) => [
    create(s),
    retention("Delete", "Delete"),
    scale(1),
    scale(3),
    retention("Retain", "Retain"),
    scale(2),
    remove(),
    create(s),
  ],
  "release and adoption": (s) => [
    create(s),
    label("web-1", "other"),
    label("web-1", "web"),
    orphan("web-0"),
    label("web-2", "other"),
    drop("web-2"),
  ],
  history: (s) => [
    create(s, { revisionHistoryLimit: 1 }),
    image("nginx:2"),
    image("nginx:3"),
    image("nginx:4"),
    image("nginx:2"),
    scale(1),
  ],
};

/** Performs the actions, settling after each. `between` runs before each step. */
export async function perform(
  arena: Arena,
  actions: readonly UserAction[],
  between?: () => Promise<void>,
): Promise<void> {
  for (const [what, run] of actions) {
    await arena.step(what, (pipeline) => run(pipeline, arena));
    await arena.converge(between);
  }
}
