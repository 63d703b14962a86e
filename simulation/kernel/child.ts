import type { Signal } from "../../containers/contract/index.js";
import type { ProcessCauses } from "./causes.js";

export interface Child {
  readonly pid: number;
  /** The exit code; 128 plus the signal's number when a signal ended the process. */
  readonly exited: Promise<number>;
  /** @internal Set once the process has exited. */
  readonly exitCode: number | undefined;
  /** The signal that ended the process. */
  readonly endedBy: Signal | undefined;
  /** @internal */
  readonly causes: ProcessCauses;
  signal(signal: Signal): void;
}

/** Waits for a child whose exit status the process passes on. */
export async function waitForChild(
  process: { readonly causes: ProcessCauses; until<T>(promise: Promise<T>): Promise<T> },
  child: Child,
): Promise<number> {
  process.causes.foreground = [child];
  const status = await process.until(child.exited);
  process.causes.inherit(child, status);
  return status;
}
