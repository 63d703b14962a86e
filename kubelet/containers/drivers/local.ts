import {
  type ContainerConfig,
  type ExternalProgram,
  LAUNCHER_PREFIX,
  type RunningContainer,
  type ShutdownTerms,
} from "../../../containers/contract/index.js";
import type { FirstStart } from "../../pod/first-start.js";
import type { DriverTarget } from "./driver.js";
import { LocalContainer } from "./local-container.js";
import { ProcessDriver } from "./process.js";

/** Runs a program of this machine: a mapped image, or the workload of `mockube run`. It stands in for the main process of a simulated container. */
export class LocalDriver extends ProcessDriver {
  readonly hasRealProcess: boolean;

  constructor(
    target: DriverTarget,
    private readonly externalProgram: ExternalProgram,
  ) {
    super(target);
    this.hasRealProcess = externalProgram.isMappedImage === true;
  }

  protected create(config: ContainerConfig): RunningContainer {
    const onLaunched = (error: string | undefined): void => this.onLaunched(error && LAUNCHER_PREFIX + error);
    const simulated = this.host.containers.start({
      ...this.observe(config, this.isResumed),
      externalProgram: this.externalProgram,
      onLaunched: this.hasRealProcess ? onLaunched : undefined,
    });
    return new LocalContainer(simulated, () => this.process?.control);
  }

  override kill(): void {
    this.powerOff();
    super.kill();
  }

  powerOff(): void {
    this.process?.control?.crash();
  }

  override findFirstStart(): FirstStart | undefined {
    if (this.externalProgram.hold) return undefined;
    return super.findFirstStart(this.externalProgram.mapping?.isServer);
  }

  /** A process that is handed over keeps its log, network and hook, and its exit is not recorded. */
  override shutDown(describeTerms: (running: RunningContainer) => ShutdownTerms): void {
    const running = this.hasExited ? undefined : this.state.run?.container;
    const isHandedOver = running && this.process?.offerToStop?.(describeTerms(running));
    if (isHandedOver) {
      this.apply({ type: "exit" });
      void this.whenExited().then(() => this.end(0));
    } else super.shutDown(describeTerms);
  }

  protected countOpenPorts(): number {
    return this.firstListen ? 1 : 0;
  }
}
