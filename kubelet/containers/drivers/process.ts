import type { ContainerConfig, ContainerProcess } from "../../../containers/contract/index.js";
import { creationFailedEvent } from "../../pod/events.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../../pod/real-time.js";
import { START_ERROR, START_ERROR_EXIT_CODE } from "../../pod/runtime-errors.js";
import { statusesOf } from "../../pod/spec.js";
import { RealFirstStart } from "../first-start/real.js";
import { Driver } from "./driver.js";

/** What a local program and a real image share: a process on this machine, which can only be observed in real time. */
export abstract class ProcessDriver extends Driver {
  readonly isSimulated = false;
  process: ContainerProcess | undefined;
  private firstStart: RealFirstStart | undefined;
  private listening: Promise<void> | undefined;
  private onListening: (() => void) | undefined;

  /** Begins to follow the process, and adds the callback for that to its configuration. */
  protected observe(config: ContainerConfig, isContinued: boolean): ContainerConfig {
    const { host, podRecord, record } = this;
    const { spec } = this.inputs;
    this.firstStart = new RealFirstStart(this, {
      spec,
      isRestart: record.restartCount > 0,
      isContinued,
      isReady: () => statusesOf(host.helper.podOf(podRecord)).some(({ name, ready }) => ready && name === spec.name),
    });
    return { ...config, onProcess: (process) => (this.process = process) };
  }

  /** Called when the process has started, or with the reason why it cannot. */
  protected onLaunched(error: string | undefined): void {
    const { host, podRecord, record } = this;
    if (this.hasExited) return;
    if (error) {
      this.reportExit({ exitCode: START_ERROR_EXIT_CODE, reason: START_ERROR, message: error });
      host.recordEvents(podRecord, [creationFailedEvent(record, error)]);
    } else {
      this.apply({ type: "launched" });
      host.onChange(podRecord);
    }
  }

  protected override onListen(): void {
    this.firstStart?.checkPorts();
    this.onListening?.();
    super.onListen();
  }

  async whenListening(): Promise<void> {
    if (this.firstListen) return;
    this.listening ??= waitAtMost(
      Promise.race([new Promise<void>((resolve) => (this.onListening = resolve)), this.whenExited()]),
      REAL_PROCESS_WAIT_MS.port,
    );
    await this.listening;
  }

  protected watchFirstStart(): RealFirstStart | undefined {
    return this.firstStart;
  }
}
