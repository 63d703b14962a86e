/** A local process in the graceful stop of a saved cluster, from the moment that its kubelet hands it over. */
import type { ShutdownTerms } from "../../containers/contract/index.js";
import type { StoppingContainer } from "../common/shutdown.js";
import { type HandedProcess, type LauncherLink, waitForLauncher } from "./link.js";

export class StoppingProcess implements StoppingContainer {
  readonly hasData = true;
  readonly terms: ShutdownTerms;
  readonly exited: Promise<unknown>;
  /** Set if its launcher does not answer, so that the process may outlive the cluster. */
  isOutOfReach = false;
  /** Set if the stop has had it killed, so that its exit code says nothing new. */
  hasExpectedKill = false;
  private hasGracePeriod = false;
  private readonly begun: Promise<void>;

  constructor(
    readonly podName: string,
    private readonly link: LauncherLink,
    private readonly process: HandedProcess,
  ) {
    this.terms = { ...process.terms, preStop: (signal) => this.runHook(signal) };
    this.begun = this.begin();
    this.exited = this.begun.then(() => (this.hasGracePeriod ? process.exited : this.kill()));
  }

  /** A suspended launcher would later get both signals at once, so it gets none until it has answered. */
  private async begin(): Promise<void> {
    const { link, process } = this;
    const isAccepted = link.beginGracePeriod(process.start);
    this.isOutOfReach = !(await waitForLauncher(isAccepted));
    this.hasGracePeriod = !this.isOutOfReach && (await isAccepted);
  }

  /** A hook that shuts its server down is killed with the container, which is no failure. */
  private async runHook(signal: AbortSignal): Promise<void> {
    try {
      await this.process.terms.preStop(signal);
    } catch (error) {
      if (await this.process.isRunning()) throw error;
    }
  }

  signal(): void {
    const { start, stopSignal } = this.process;
    void this.begun.then(() => {
      if (this.hasGracePeriod && !this.hasExpectedKill) this.link.send({ type: "signal", start, signal: stopSignal });
    });
  }

  kill(): void {
    this.hasExpectedKill = true;
    if (this.hasGracePeriod) this.link.send({ type: "crash", start: this.process.start });
    else this.process.abandon();
  }

  mayHaveStopSignal(): boolean {
    return this.process.hasOutsideSignal();
  }

  // The process is not process 1, so no signal is lost for lack of a handler. Its launcher repeats one that it has ignored.

  handlesStopSignal(): boolean {
    return true;
  }

  hasIgnoredStopSignal(): boolean {
    return false;
  }

  repeatLostStopSignal(): boolean {
    return false;
  }
}
