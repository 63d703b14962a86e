/** The `mockube run` commands of a seed: one for each workload, or one for their image. */
import { type Api, demand, eventually } from "./api.js";
import type { Scenario, Workload } from "./generate.js";
import type { Command, Machine } from "./machine.js";
import { IMAGE } from "./manifests.js";
import { installLocalServer } from "./process-servers.js";

export class Launchers {
  /** By the argument that says what they replace. */
  private readonly commands = new Map<string, Command>();

  constructor(
    private readonly machine: Machine,
    private readonly cli: string,
    private readonly scenario: Scenario,
  ) {}

  output(): string {
    return [...this.commands].map(([subject, { output }]) => `mockube run ${subject} printed:\n${output()}`).join("");
  }

  private subjectOf({ kind, name }: Workload): string {
    return this.scenario.replacesWorkloads ? `${kind.toLowerCase()}/${name}` : `--image=${IMAGE}`;
  }

  /** Starts the commands that these workloads lack, which replaces their pods. */
  async start(api: Api, workloads: readonly Workload[]): Promise<void> {
    const { kind, replacesWorkloads } = this.scenario;
    const lacking = workloads.filter((workload) => !this.commands.has(this.subjectOf(workload)));
    for (const subject of new Set(lacking.map((workload) => this.subjectOf(workload)))) {
      const flags = [...(replacesWorkloads ? ["--restart"] : []), ...(kind.hasMounts ? [] : ["--no-mounts"])];
      const args = ["run", subject, "--network=host", ...flags, "--", ...installLocalServer(this.machine)];
      const command = this.machine.spawn(process.execPath, this.cli, ...args);
      this.commands.set(subject, command);
      await eventually(() => demand(command.output(), "mockube run prints nothing"));
    }
    // A mapping applies only to containers that start later.
    for (const workload of replacesWorkloads ? [] : lacking) await api.rollOut(workload);
  }

  /** Signals the commands that the workloads in `kept` do not need, and waits for their end. */
  async stop(signal: string, kept: readonly Workload[] = []): Promise<void> {
    for (const subject of this.commands.keys()) {
      if (kept.some((workload) => this.subjectOf(workload) === subject)) continue;
      const find = () => this.machine.processes().filter(({ args }) => args[1] === this.cli && args[3] === subject);
      await this.machine.signal(signal, find());
      await eventually(() => demand(find().length === 0, `mockube run ${subject} does not stop`));
      this.commands.delete(subject);
    }
  }

  /** The commands end by themselves with their cluster. */
  forget(): void {
    this.commands.clear();
  }
}
