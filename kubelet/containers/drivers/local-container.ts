import type {
  ContainerCommand,
  ProcessControl,
  ProcessSession,
  ProcessStreams,
  RunningContainer,
  Signal,
  SimulatedContainer,
} from "../../../containers/contract/index.js";

/** A simulated container whose main process is a local program. Commands and freezes go to that process, if it has a control. */
export class LocalContainer implements RunningContainer {
  readonly exited: Promise<number>;
  readonly simulation: SimulatedContainer | undefined;

  constructor(
    private readonly simulated: RunningContainer,
    private readonly findControl: () => ProcessControl | undefined,
  ) {
    this.exited = simulated.exited;
    this.simulation = simulated.simulation;
  }

  exec(...args: Parameters<RunningContainer["exec"]>): ContainerCommand {
    const [command, streams, terminal, onSkipped] = args;
    const simulate = (): ContainerCommand => this.simulated.exec(...args);
    return this.findControl()?.exec(command, streams, { terminal, isClient: !onSkipped }, simulate) ?? simulate();
  }

  setFrozen(isFrozen: boolean): Promise<void> {
    return (this.findControl() ?? this.simulated).setFrozen(isFrozen);
  }

  get isOomKilled(): boolean {
    return this.simulated.isOomKilled;
  }

  whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void> {
    return this.simulated.whenIdle(patience, outcome);
  }

  handlesSignal(signal: Signal): boolean {
    return this.simulated.handlesSignal(signal);
  }

  signal(signal: Signal): void {
    this.simulated.signal(signal);
  }

  kill(): void {
    this.simulated.kill();
  }

  attach(streams: ProcessStreams): ProcessSession {
    return this.simulated.attach(streams);
  }

  markLogRead(): void {
    this.simulated.markLogRead();
  }

  readTerminationMessage(): string {
    return this.simulated.readTerminationMessage();
  }
}
