import type { Probe } from "../../api/kinds/schema/api/core.v1.js";
import { connectionRefusedMessage } from "../placeholder/ports.js";
import type { ProbeFailure } from "../pod/evidence.js";

export interface ProbeResult extends Pick<ProbeFailure, "closed"> {
  /**
   * `unknown` means that the result depends on something that is not simulated, and counts as success. `error` means
   * that the probe could not be run, and counts as neither success nor failure. A `skipped` one changes nothing.
   */
  readonly result: "success" | "failure" | "unknown" | "error" | "skipped";
  readonly output: string;
  /** Set for a success that gets a ProbeWarning Event. */
  readonly isWarning?: true;
  /** Set for a failure because nothing listens on the port. */
  readonly isRefused?: boolean;
}

export const SUCCESS: ProbeResult = { result: "success", output: "" };
export const UNKNOWN: ProbeResult = { result: "unknown", output: "" };
export const failed = (output: string): ProbeResult => ({ result: "failure", output });
export const refused = (probe: Probe, ip: string, port: number): ProbeResult => ({
  ...failed(connectionRefusedMessage(probe, ip, port)),
  isRefused: true,
});
