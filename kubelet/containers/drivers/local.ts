import {
  type ContainerConfig,
  LAUNCHER_PREFIX,
  type RunningContainer,
  type StandIn,
} from "../../../simulation/container/index.js";
import type { DriverTarget } from "./driver.js";
import { ProcessDriver } from "./process.js";

/** Runs a program of this machine: a mapped image, or the workload of `mockube run`. It stands in for the main process of a simulated container. */
export class LocalDriver extends ProcessDriver {
  readonly hasRealProcess: boolean;

  constructor(
    target: DriverTarget,
    private readonly standIn: StandIn,
  ) {
    super(target);
    this.hasRealProcess = standIn.isMappedImage === true;
  }

  protected create(config: ContainerConfig): RunningContainer {
    const onLaunched = (error: string | undefined): void => this.onLaunched(error && LAUNCHER_PREFIX + error);
    return this.host.containers.start({
      ...this.observe(config, this.isResumed),
      standIn: this.standIn,
      onLaunched: this.hasRealProcess ? onLaunched : undefined,
    });
  }

  protected countOpenPorts(): number {
    return this.firstListen ? 1 : 0;
  }
}
