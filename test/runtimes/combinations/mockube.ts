/** The `mockube` command on a seed's machine. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { Api, demand, eventually, FinalError } from "./api.js";
import { isGraceful, type Scenario, type Stop } from "./generate.js";
import type { Command, Machine, MachineProcess } from "./machine.js";
import { IMAGE } from "./manifests.js";
import { installLocalServer } from "./process-servers.js";

const OPTIONS = "--json --port 0 --dns-port 0 --no-page --environment gke --nodes 1 --pace instant";

const exportOf = ({ folder }: Machine): string => path.join(folder, "export");

function configOf(machine: Machine, { kind, steps }: Scenario): object {
  const mapping = { image: IMAGE, mounts: kind.hasMounts, network: kind.hasMounts ? "pod" : "host" };
  return {
    state: machine.state,
    ...(kind.runtime === "real" && { realImages: ["server"] }),
    ...(kind.runtime === "mapped" && { run: [{ ...mapping, command: installLocalServer(machine) }] }),
    ...(steps.some(({ action }) => action === "SIGHUP") && { exportOnExit: exportOf(machine) }),
  };
}

export class Mockube {
  private outputOfDown = "";

  private constructor(
    private readonly machine: Machine,
    private readonly cli: string,
    private readonly command: Command,
    readonly process: MachineProcess,
    readonly api: Api,
  ) {}

  static async start(machine: Machine, cli: string, scenario: Scenario): Promise<Mockube> {
    rmSync(exportOf(machine), { recursive: true, force: true });
    const config = machine.write("config.yaml", JSON.stringify(configOf(machine, scenario)));
    const command = machine.spawn(process.execPath, cli, "up", "--config", config, ...OPTIONS.split(" "));
    let hasExited = false;
    void command.exited.then(() => (hasExited = true));
    const { pid, url } = await eventually(() => {
      if (hasExited) throw new FinalError(`mockube did not start: ${command.output()}`);
      return JSON.parse(/^{.*}$/m.exec(command.output())?.[0] ?? "");
    });
    const kubeconfig = readFileSync(path.join(machine.state, "kubeconfig"), "utf8");
    const read = (key: string): string => new RegExp(`${key}: "?([^"\\s]+)`).exec(kubeconfig)?.[1] ?? "";
    const ca = Buffer.from(read("certificate-authority-data"), "base64").toString();
    const own = machine.processes().find((each) => each.pid === pid);
    demand(own, `mockube has ended: ${command.output()}`);
    return new Mockube(machine, cli, command, own, new Api({ url, ca, token: read("token") }));
  }

  /** What `up` and `down` have told the user. */
  output(): string {
    return this.command.output() + this.outputOfDown;
  }

  private isRunning(): boolean {
    return this.machine.processes().some(({ pid }) => pid === this.process.pid);
  }

  /** Returns what went wrong. */
  async down(...flags: string[]): Promise<string[]> {
    const { exited, output } = this.machine.spawn(
      process.execPath,
      this.cli,
      "down",
      "--state",
      this.machine.state,
      ...flags,
    );
    const code = await exited;
    this.outputOfDown = output();
    if (code !== 0) return [`down exited with ${code}: ${output()}`];
    return this.isRunning() ? ["down has returned, but mockube still runs"] : [];
  }

  /** Resolves once the process has ended, and returns what went wrong. */
  async stop(how: Stop): Promise<string[]> {
    const problems: string[] = [];
    if (how.startsWith("down")) problems.push(...(await this.down(...(how === "down --force" ? ["--force"] : []))));
    else {
      const signal = /^SIG(\w+)/.exec(how)?.[1] ?? "KILL";
      // As systemd does, this begins with the main process, which is the oldest, and includes the containers.
      await this.machine.signal(signal, how.endsWith("to all") ? this.machine.processes() : [this.process]);
    }
    await eventually(() => demand(!this.isRunning(), "mockube does not stop"));
    const code = await this.command.exited;
    if (isGraceful(how) && code !== 0) problems.push(`mockube exited with ${code}`);
    if (how === "SIGHUP" && !existsSync(exportOf(this.machine))) problems.push("--export-on-exit wrote nothing");
    return problems;
  }
}
