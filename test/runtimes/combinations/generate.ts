/** Turns a seed into workloads and steps. They never depend on what the cluster does. */
import { type Random, seededRandom } from "../../../cluster/randomness/random.js";
import type { DatabaseName } from "./databases.js";
import { isLocal, type Kind, LOCAL_KINDS, REAL, runsInForks, SIMULATED, supports } from "./kinds.js";

export type Volume = "claim" | "emptyDir";
/** `seed` and `network` write to the pod's volumes, and `wait` waits for the workload `db`. */
export type InitContainer = "seed" | "wait" | "network" | "shm" | "sidecar";
const FILES = ["sparse", "pipe", "modes", "attribute"] as const;

export interface Workload {
  readonly name: string;
  readonly kind: "Pod" | "StatefulSet" | "Deployment";
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  /** Without this, the workload runs server.sh. */
  readonly database?: DatabaseName | undefined;
  /** Whether it has a real image, to whose VOLUME its servers also write. */
  readonly isReal: boolean;
  /** The first of four ports, for its own server.sh, its sidecar and their readers. */
  readonly port: number;
  /** A premature probe succeeds during the first start. */
  readonly probe: "accurate" | "premature" | "missing";
  readonly volumes: readonly Volume[];
  readonly initContainers: readonly InitContainer[];
  readonly files: readonly (typeof FILES)[number][];
  readonly hostNetwork: boolean;
  /** Whether SIGTERM stops the server, as its image's stop signal does. */
  readonly handlesSigterm: boolean;
  /** A server.sh that sleeps in its first start looks like an idle container. */
  readonly firstStart: "works" | "sleeps";
  readonly firstStartSeconds: number;
  readonly recoverySeconds: number;
  readonly saveSeconds: number;
}

const COPIES = ["fork", "snapshot", "restore", "take VolumeSnapshot", "use VolumeSnapshot", "clone"] as const;
const GRACEFUL_STOPS = [
  "down",
  "down without the image",
  "down without the volumes",
  "SIGTERM",
  "SIGHUP",
  "SIGTERM to all",
  "SIGHUP to all",
] as const;
const STOPS = [...GRACEFUL_STOPS, "down --force", "kill -9"] as const;
/** The death of one of these helpers must end containers. */
const POD_HELPERS = [
  "shim",
  "pod's holder",
  "pod holder's parent",
  "pod holder's grandparent",
  "node's holder",
] as const;
/** Containers may outlive these. */
const OTHER_HELPERS = ["shim's parent", "work folder's holder", "image's holder", "router's helpers"] as const;
const LAUNCHER_STOPS = ["SIGTERM to mockube run", "SIGKILL to mockube run"] as const;
const CRASHES = ["kill", "power-off", ...POD_HELPERS] as const;

export type Stop = (typeof STOPS)[number];
export type PodHelper = (typeof POD_HELPERS)[number];
export type OtherHelper = (typeof OTHER_HELPERS)[number];
export type Action =
  (typeof COPIES | typeof CRASHES | typeof LAUNCHER_STOPS)[number] | Stop | OtherHelper | "rollout" | "delete fork";
type Circumstance = "during a first start" | "during a freeze" | "during a power-off" | "during a copy";

const isIn =
  <T extends Action>(actions: readonly T[]) =>
  (action: Action): action is T =>
    actions.some((each) => each === action);
export const isStop = isIn(STOPS);
export const isGraceful = isIn(GRACEFUL_STOPS);
export const isLauncherStop = isIn(LAUNCHER_STOPS);
export const isPodHelper = isIn(POD_HELPERS);
export const isOtherHelper = isIn(OTHER_HELPERS);

/** A step applies to the newest fork. One that lacks its snapshot takes that first, so any sequence is valid. */
export interface Step {
  readonly action: Action;
  /** The workload that the action or the freeze affects, if it affects only one. */
  readonly target: string;
  readonly circumstance?: Circumstance | undefined;
}

export interface Scenario {
  readonly kind: Kind;
  /** Whether `mockube run` names each workload, instead of their image. */
  readonly replacesWorkloads: boolean;
  readonly workloads: readonly Workload[];
  /** Is created for the step that happens during a first start. */
  readonly latecomer: Workload;
  readonly steps: readonly Step[];
}

const pick = <T>(random: Random, values: readonly T[]): T => values[Math.floor(random() * values.length)];
const someOf = <T>(random: Random, values: readonly T[]): T[] => values.filter(() => random() < 0.5);
const shuffled = <T>(random: Random, values: readonly T[]): T[] =>
  values
    .map((value) => ({ value, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ value }) => value);

/**
 * Deals each group of actions like cards, so that no seed gets all the crashes and their growing back-off. A round of
 * consecutive seeds has every action.
 */
function dealActions(kind: Kind, seed: number): Action[] {
  const isPossible = (action: Action): boolean =>
    isPodHelper(action) || isOtherHelper(action) ? kind === REAL : supports(kind, action);
  // Without real images, starting mockube is most of a seed's cost. So each gets one stop, and the copies are dealt twice.
  const seedsPerRound = kind === REAL ? 4 : STOPS.filter(isPossible).length;
  const copies = [...COPIES, "fork", "restore"] as const;
  const groups: (readonly Action[])[] = [
    copies,
    STOPS,
    [...CRASHES, "rollout"],
    OTHER_HELPERS,
    LAUNCHER_STOPS,
    ["rollout", "delete fork"],
    kind === REAL ? [] : copies,
  ];
  const random = seededRandom(-Math.ceil(seed / seedsPerRound));
  const deck = groups.flatMap((group) => shuffled(random, group)).filter(isPossible);
  return deck.filter((_, index) => index % seedsPerRound === seed % seedsPerRound);
}

function circumstancesOf(kind: Kind, action: Action): Circumstance[] {
  if (isLocal(kind)) return isStop(action) && runsInForks(kind) ? ["during a copy"] : [];
  if (isStop(action)) return ["during a freeze", "during a power-off", "during a copy"];
  return ["fork", "snapshot", "clone", "take VolumeSnapshot"].includes(action) ? ["during a freeze"] : [];
}

export const waitsForFirstStart = (action: Action): boolean =>
  isGraceful(action) || action === "fork" || action === "snapshot";

/** Whether mockube promises anything for a first start that this action meets. */
function concernsFirstStart(kind: Kind, action: Action): boolean {
  if (kind === SIMULATED && ["kill -9", "down --force", "power-off"].includes(action)) return true;
  // The user has then stopped `mockube run` too.
  if (kind.runtime === "run" && action.endsWith("to all")) return false;
  return waitsForFirstStart(action);
}

type Setup = Pick<Scenario, "kind" | "replacesWorkloads">;

function generateWorkload(
  random: Random,
  setup: Setup,
  name: string,
  port: number,
  initContainers: readonly InitContainer[],
): Workload {
  const barePods = setup.replacesWorkloads ? [] : (["Pod", "Pod", "Pod"] as const);
  const kind = pick(random, [...barePods, "StatefulSet", "Deployment"] as const);
  const isReal = setup.kind === REAL;
  const volumes = someOf(random, ["claim", "emptyDir"] as const);
  return {
    name,
    kind,
    restartPolicy: kind === "Pod" ? pick(random, ["Always", "OnFailure", "Never"] as const) : "Always",
    isReal,
    port,
    probe: pick(random, ["accurate", "premature", "missing"] as const),
    volumes: isReal || volumes.length > 0 ? volumes : ["claim"],
    initContainers: shuffled(random, someOf(random, initContainers)).filter((each) => supports(setup.kind, each)),
    files: someOf(random, FILES),
    hostNetwork: false,
    handlesSigterm: !isReal || random() < 0.5,
    firstStart: pick(random, ["works", "works", "sleeps"] as const),
    firstStartSeconds: 0,
    recoverySeconds: 0,
    // A quick stop gives a container two seconds, and a local program never gets more.
    saveSeconds: pick(random, isReal ? [0, 0, 2.5] : [0.3, 0.6]),
  };
}

function generateWorkloads(
  random: Random,
  setup: Setup,
  seed: number,
  hostNetwork: boolean,
): Pick<Scenario, "workloads" | "latecomer"> {
  // Seeds that run side by side share the host's ports.
  let port = 10_000 + 4000 * LOCAL_KINDS.indexOf(setup.kind) + 20 * (seed % 200);
  const create = (name: string, ...initContainers: InitContainer[]): Workload => {
    port += 4;
    return generateWorkload(random, setup, name, port, ["seed", ...initContainers]);
  };
  const app = create("app", "wait", "network", "shm", "sidecar");
  const db: Workload = {
    ...create("db", "shm", "sidecar", ...(hostNetwork ? [] : ["network" as const])),
    // A resumed pod knows only from this probe when it may start.
    ...(app.initContainers.includes("wait") && { probe: "accurate" }),
    volumes: ["claim", ...someOf(random, ["emptyDir"] as const)],
    hostNetwork,
    recoverySeconds: pick(random, [0, 1]),
  };
  const latecomer = { ...create("late"), firstStartSeconds: 4 };
  // Most local programs need another Node process, which makes them costly.
  if (isLocal(setup.kind)) return { workloads: [db], latecomer };
  if (setup.kind === REAL) return { workloads: [db, app], latecomer };

  const sql = ["PostgreSQL", pick(random, ["MySQL", "MariaDB"] as const)] as const;
  const redis = (["Redis", "Redis with appendonly", "Redis", "Redis with CONFIG SET"] as const)[seed % 4];
  const databases = shuffled(random, [...sql, "MongoDB", redis] as const);
  return {
    workloads: [db, app, create("third"), create("fourth")].map((each, index) => ({
      ...each,
      database: databases[index],
    })),
    latecomer: { ...latecomer, database: pick(random, sql) },
  };
}

export function generate(kind: Kind, seed: number): Scenario {
  const random = seededRandom(seed);
  const actions = shuffled(random, dealActions(kind, seed));
  // Other steps then come between a snapshot and its use.
  for (const [use, take] of [
    ["restore", "snapshot"],
    ["use VolumeSnapshot", "take VolumeSnapshot"],
  ] as const)
    if (actions.includes(use)) actions.splice(Math.floor(random() * (actions.indexOf(use) + 1)), 0, take);

  const setup = { kind, replacesWorkloads: kind.runtime === "run" && seed % 3 !== 2 };
  const { workloads, latecomer } = generateWorkloads(random, setup, seed, actions.includes("node's holder"));

  const candidates = [...actions.keys()].filter((index) => concernsFirstStart(kind, actions[index]));
  const firstStartIndex = pick(random, candidates);
  // Only a restore shows what a snapshot has.
  if (actions[firstStartIndex] === "snapshot") actions.splice(firstStartIndex + 1, 0, "restore");
  const steps = actions.map((action, index): Step => {
    const other = random() < 0.5 ? pick(random, circumstancesOf(kind, action)) : undefined;
    const circumstance = index === firstStartIndex ? "during a first start" : other;
    const needsDb = ["node's holder", "clone", "take VolumeSnapshot", "use VolumeSnapshot"].includes(action);
    return { action, target: needsDb ? "db" : pick(random, workloads).name, circumstance };
  });
  return { ...setup, workloads, latecomer, steps };
}

export function describeStep({ action, target, circumstance }: Step): string {
  const words = [isPodHelper(action) || isOtherHelper(action) ? `kill the ${action}` : action, circumstance];
  const hasTarget = isPodHelper(action) || ["kill", "rollout"].includes(action) || circumstance === "during a freeze";
  return [...words, hasTarget && `(${target})`].filter(Boolean).join(" ");
}
