/** The faults that a test can inject into a cluster. */

import { isDeepStrictEqual } from "node:util";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { VolumeDriver, VolumeDriverLookup } from "../../controllers/volume/driver/driver.js";
import { DriverError } from "../../controllers/volume/driver/errors.js";
import type { InjectedFault } from "../../diagnosis/records/faults.js";
import { NAME_FAULTS, type NameFault, type NameFaults } from "../../dns/server/faults.js";
import {
  type ClaimFaultOptions,
  type ClaimOperation,
  type ClaimReference,
  compileClaimFault,
  compileDnsFault,
  type DnsFaultOptions,
} from "../../server/faults/dns-and-claims.js";
import { Faults, type HitCount } from "../../server/faults/faults.js";
import { checkFault, type RequestFault, resolveUnitAliases } from "../../server/faults/options.js";
import { RequestFaults } from "../../server/faults/requests.js";
import { assertRunning, type Stoppable } from "../lifecycle/stopped.js";
import type { AppliedFault, MachineContext } from "./machines/context.js";
import { applyMachineFault, checkMachineFault, endMachineFault } from "./machines/index.js";
import { listStoredFaults } from "./machines/nodes.js";
import { isMachineFault, type MachineFault } from "./machines/options.js";
import { type WaitingClient, waitForHits } from "./wait.js";

/** An injected fault, returned by `cluster.fault`. */
export interface Fault {
  /** The fault's ID, as shown by `mockube fault list`. */
  readonly id: string;
  /** How many times the fault has been triggered. */
  readonly hits: number;
  /**
   * Waits until the fault has been triggered `count` times (default: 1). Rejects with a `WaitError` if the fault ends
   * first, or after `timeoutMs`, which has the same default as in `cluster.wait`.
   */
  waitForHits(count?: number, options?: { readonly timeoutMs?: number }): Promise<void>;
  /** @internal The control API describes its client, for the advice of a timeout, and to end the wait with it. */
  waitForHits(count: number | undefined, options: { readonly timeoutMs: number }, client: WaitingClient): Promise<void>;
  /** Removes the fault. The watch events and responses that it held back are sent. */
  end(): Promise<void>;
  /** Removes the fault at the end of the block in which it was declared with `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * A fault in API requests (`error`, `reset`, `delay`, `hold`, `lag`, `watch`, `stale`), DNS (`dns`) or a volume driver
 * (`claim`).
 */
export type FaultOptions = RequestFault | DnsFaultOptions<NameFault> | ClaimFaultOptions;

export interface AddFault {
  (options: FaultOptions): Fault;
  (options: MachineFault): Promise<Fault>;
}

/** The faults of one cluster, and the parts that apply them. */
export interface ClusterFaults {
  readonly add: AddFault;
  /** The active faults, the oldest first. */
  list(): readonly FaultSummary[];
  /** The faults that can still be triggered. It is cheap, and may leave out those that are stored in Nodes. */
  listInForce(): readonly Pick<FaultSummary, "options">[];
  /** The active faults of nodes, containers and the network, for the diagnosis. */
  describe(): InjectedFault[];
  find(id: string): Fault | undefined;
  /** The faults of API requests. */
  readonly requests: RequestFaults;
  /** The faults of DNS lookups. */
  readonly dns: NameFaults & Pick<Faults<string, NameFault>, "preview">;
  /** Adds the faults to the volume drivers. */
  wrapDrivers(inner: VolumeDriverLookup): VolumeDriverLookup;
}

interface FaultSummary {
  readonly id: string;
  readonly hits: number;
  readonly options: FaultOptions | MachineFault;
}

interface RegisteredFault extends Pick<FaultSummary, "options"> {
  /** Only for a fault of a node, a container or the network. */
  readonly applied: AppliedFault | undefined;
  readonly fault: Fault;
}

/** Wraps a driver so that an operation fails if a fault matches its claim. The fault's effect is the error message. */
function withClaimFaults(driver: VolumeDriver, faults: Faults<ClaimReference, string>): VolumeDriver {
  const throwIfFaulted = (
    operation: ClaimOperation,
    claim: { readonly namespace?: string; readonly name?: string } | undefined,
  ): void => {
    const { namespace = "", name = "" } = claim ?? {};
    const fault = faults.tryTrigger({ namespace, name, operation });
    if (fault) throw new DriverError(operation === "provision" ? "ResourceExhausted" : "Internal", fault.effect);
  };

  const { provision, attach, expand } = driver;
  return {
    ...driver,
    async provision(request) {
      throwIfFaulted("provision", request.claim.metadata);
      return provision.call(driver, request);
    },
    ...(attach && {
      async attach(request) {
        throwIfFaulted("attach", request.volume.spec.claimRef);
        return attach.call(driver, request);
      },
    }),
    ...(expand && {
      async expand(request) {
        throwIfFaulted("resize", request.volume.spec.claimRef);
        return expand.call(driver, request);
      },
    }),
  };
}

/** Creates a cluster's fault registry. `revision` returns the store's current revision. */
export function createFaults(
  kinds: KindCatalogue,
  random: () => number,
  revision: () => number,
  machines: () => MachineContext,
  cluster: Stoppable,
): ClusterFaults {
  const requests = new RequestFaults(random, kinds);
  const names = new Faults<string, NameFault>(random);
  const claims = new Faults<ClaimReference, string>(random);
  const activeFaults = new Map<string, RegisteredFault>();
  let lastId = 0;
  // A component whose response is held could not stop.
  cluster.lifecycle.onStop(() => {
    for (const [id, { options }] of activeFaults) if (options.hold) requests.remove(id);
  });

  const register = (
    options: FaultSummary["options"],
    id: string,
    count: HitCount,
    remove: () => unknown,
    applied?: AppliedFault,
  ): Fault => {
    const isActive = (): boolean => {
      assertRunning(cluster);
      return activeFaults.has(id) && !("times" in options && count.hits === options.times);
    };
    const fault: Fault = {
      id,
      get hits() {
        return count.hits;
      },
      waitForHits: (count, options, client?: WaitingClient) => waitForHits(fault, isActive, count, options, client),
      async end() {
        const wasActive = activeFaults.delete(id);
        if (wasActive) await remove();
      },
      [Symbol.asyncDispose]: () => fault.end(),
    };
    activeFaults.set(id, { fault, options, applied });
    return fault;
  };

  /** Two power-offs of one node share its annotation, so the node boots when the last of them ends. */
  const isKeptOffByOther = (id: string, { powerOff }: MachineFault): boolean =>
    powerOff !== undefined &&
    [...activeFaults].some(
      ([other, { options }]) => other !== id && /^fault-\d+$/.test(other) && options.powerOff === powerOff,
    );

  const registerMachineFault = (id: string, applied: AppliedFault): Fault =>
    register(
      applied.options,
      id,
      { hits: 1 },
      () => isKeptOffByOther(id, applied.options) || endMachineFault(machines(), applied),
      applied,
    );

  /** Adds the nodes that were stopped or powered off in another way, or before a restart or fork. */
  const withStoredFaults = (): typeof activeFaults => {
    const known = [...activeFaults.values()];
    for (const [id, stored] of listStoredFaults(machines()))
      if (!known.some(({ options }) => isDeepStrictEqual(options, stored.options))) registerMachineFault(id, stored);
    return activeFaults;
  };

  const listActive = (): RegisteredFault[] =>
    [...withStoredFaults().values()].filter(({ applied }) => !applied?.isOver());

  const add = (rawOptions: FaultOptions | MachineFault): Fault | Promise<Fault> => {
    const options = resolveUnitAliases(rawOptions);
    lastId++;
    const id = `fault-${lastId}`;
    if (isMachineFault(options)) {
      checkMachineFault(options);
      // A power-off that `mockube node start` has ended must not come back with a new one.
      for (const [other, { applied }] of activeFaults)
        if (applied?.options.powerOff && applied.isOver()) activeFaults.delete(other);
      return applyMachineFault(machines(), options).then((applied) => registerMachineFault(id, applied));
    }
    if (options.dns !== undefined) {
      const hitCount = names.add(id, compileDnsFault(options, NAME_FAULTS));
      return register(options, id, hitCount, () => names.remove(id));
    }
    if (options.claim !== undefined) {
      const hitCount = claims.add(id, compileClaimFault(options));
      return register(options, id, hitCount, () => claims.remove(id));
    }
    checkFault(options, kinds);
    const hitCount = requests.add(id, options, revision());
    return register(options, id, hitCount, () => requests.remove(id));
  };

  return {
    add: add as AddFault,
    list: () => listActive().map(({ fault: { id, hits }, options }) => ({ id, hits, options })),
    listInForce: () =>
      [...activeFaults.values()].filter(
        ({ fault, options, applied }) => !applied?.isOver() && !("times" in options && fault.hits === options.times),
      ),
    describe: () =>
      listActive().flatMap(({ fault: { id }, applied }) => (applied ? { id, ...applied.describe() } : [])),
    find: (id) => withStoredFaults().get(id)?.fault,
    requests,
    dns: {
      get isEmpty() {
        return names.isEmpty;
      },
      choose: (name) => names.tryTrigger(name)?.effect,
      preview: () => names.preview(),
    },
    wrapDrivers: (inner) => (name) => {
      const driver = inner(name);
      return driver && withClaimFaults(driver, claims);
    },
  };
}
