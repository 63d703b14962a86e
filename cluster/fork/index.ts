/**
 * An isolated copy of a running cluster. It shares all immutable data with its origin (`cluster/common.ts`), and has a control plane of its own (`cluster/controlplane.ts`). It
 * listens at once, and its components start when a client writes, waits or looks into a pod, or after a second. They start as those of a cluster that is started again
 * (`cluster/begin.ts`), and do not repeat what the origin's have said (`goesOn` in their context).
 */
import type { Server } from "node:http";
import { type ManualClock, manualClock, systemClock } from "../../controllers/runtime/clock.js";
import type { Clock } from "../../controllers/runtime/types.js";
import { startCompaction } from "../../storage/index.js";
import { auditOfFork } from "../audit.js";
import { begin } from "../begin.js";
import { apiEndpoints } from "../bootstrap.js";
import { type Cluster, clusterOf, connectionOf } from "../cluster.js";
import { openControl } from "../control/port.js";
import type { Tenancy } from "../control/forks.js";
import { type ControlPlane, createControlPlane, isManual } from "../controlplane.js";
import { isSkipping, skippingClock } from "../skipping/clock.js";
import { removeFolder } from "../temporary/index.js";
import { createUndo } from "../undo.js";
import { openDnsPort, openDoor } from "./door.js";
import { copyFolder } from "./folder.js";
import { hasStopped } from "./offspring.js";

/** Each copy of a cluster has its own manual clock. Other clocks follow the machine's. */
const stands = (clock: Clock): clock is ManualClock => isManual(clock) && !isSkipping(clock);
function clockLike(clock: Clock): Clock {
  if (stands(clock)) return manualClock(clock.now());
  return isSkipping(clock) ? skippingClock(clock.now()) : clock;
}
/** When a fork starts without a change: its time passes, so pods end and schedules are due. Most forks in tests have ended before. */
const ASLEEP_MS = 1000;

export const forkOf = async (origin: ControlPlane): Promise<Cluster> => (await makeFork(origin)).cluster;

export interface Fork {
  readonly cluster: Cluster;
  /** The server for its port. */
  server(): Promise<Server>;
}

/** `tenancy`: for a fork that a client makes over HTTP or gRPC. Error: the origin has stopped, or stops meanwhile. */
export async function makeFork(origin: ControlPlane, tenancy?: Tenancy): Promise<Fork> {
  const { common, offspring } = origin;
  while (origin.swapping) await origin.swapping;
  if (offspring.isOver) throw hasStopped();
  const undo = createUndo();
  let waking: Promise<void> | undefined;
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopping ??= end());
  // a fork that stops does not start its components any more
  const wake = (): Promise<void> => (waking ??= stopping ? Promise.resolve() : rouse());
  // everything is copied in this turn of the event loop, in which nothing can change
  const store = origin.store.fork();
  undo.add(() => store.close());
  origin.pods?.flushLogs();
  const folder = copyFolder(origin.folder);
  undo.add(() => removeFolder(folder));
  const clock = clockLike(origin.clock);
  let url = "";
  const audit =
    origin.audit &&
    auditOfFork(
      origin.audit,
      () => clock.now(),
      () => url,
    );
  const plane = createControlPlane(common, { store, clock, folder, seed: origin.random.next(), wake, audit, tenancy }, undo);
  offspring.add(stop);
  undo.add(() => offspring.delete(stop));
  const changes = store.watch({ prefix: "", after: store.revision, onEvents: () => void wake() });
  const open = openDoor(plane, undo).then(async (door) => {
    url = connectionOf(common, door.port).server;
    if (common.options.control) await openControl(plane, 0, () => true, undo);
    return { ...door, dnsPort: await openDnsPort(plane, undo) };
  });
  const alarm = stands(plane.clock) ? undefined : systemClock.setTimeout(wake, ASLEEP_MS);

  async function rouse(): Promise<void> {
    const { clock, context } = plane;
    const { log, options } = common;
    changes.stop();
    systemClock.clearTimeout(alarm);
    // callers that wait until the fork is idle also wait for this start
    context.activity.begin();
    try {
      const { port } = await open;
      const compaction = startCompaction(store, { clock, onError: (error) => log.error({ error: String(error) }, "compaction failed") });
      undo.add(() => compaction.stop());
      const { server, client } = plane;
      await Promise.all([server.start("made"), apiEndpoints(client, { apiPort: port })]);
      await begin(plane, options.dnsPort === false ? false : 0, undo);
    } catch (error) {
      plane.halted = error as Error;
      log.error({ error: String(error) }, "not all of a fork has begun");
    } finally {
      context.activity.end();
    }
  }

  async function end(): Promise<void> {
    changes.stop();
    systemClock.clearTimeout(alarm);
    await plane.offspring.end();
    await open.catch(() => {});
    await waking;
    await undo.unwind();
  }

  try {
    const { port, dnsPort, server } = await open;
    if (stopping) throw hasStopped();
    // if the origin has unfinished work, the fork has the same
    if (origin.context.activity.busy) void wake();
    return { server, cluster: clusterOf(plane, { port, dnsPort, made: false, context: undefined, stop }) };
  } catch (error) {
    await stop();
    throw error;
  }
}
