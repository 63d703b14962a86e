import type { ActivityTracker } from "../../../client/component/types.js";
import type { Client, Informers } from "../../../client/index.js";
import type { FaultFacts } from "../../../diagnosis/records/faults.js";
import type { CallOrder } from "../../lifecycle/call-order.js";
import type { StartupGate } from "../../lifecycle/startup-gate.js";
import type { SimulatedPods } from "../../pods/simulated-pods.js";
import type { MachineFault } from "./options.js";

/** The parts of the control plane that these faults act on. */
export interface MachineContext {
  readonly client: Client;
  readonly informers: Informers;
  readonly pods: SimulatedPods | undefined;
  readonly callOrder: CallOrder;
  readonly startupGate: Pick<StartupGate, "wait" | "waitForServers">;
  readonly activity: ActivityTracker;
}

export interface AppliedFault {
  /** As `mockube fault list` shows them. */
  readonly options: MachineFault;
  /** Whether something else has ended it, such as `mockube node start` or a restore. */
  isOver(): boolean;
  describe(): FaultFacts;
  end(): Promise<void>;
}
