/** A machine for one seed: a folder, and the commands that the test has started. It works on any system. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";

export interface MachineProcess {
  /** As the machine sees it. */
  readonly pid: number;
  /** 0 for a command of the test, and 1 for an orphan. */
  readonly parentPid: number;
  readonly isStopped: boolean;
  readonly args: readonly string[];
  /** Its folder in Linux's /proc, as the test sees it. */
  readonly folder: string;
}

export interface Command {
  readonly output: () => string;
  /** Resolves to the exit code or the signal. */
  readonly exited: Promise<number | string>;
}

export class Machine {
  readonly folder: string;
  readonly state: string;
  readonly temporary: string;
  readonly store: string;
  protected readonly env: NodeJS.ProcessEnv;
  private readonly children = new Set<ChildProcess>();

  constructor(parent: string) {
    this.folder = mkdtempSync(path.join(parent, "machine-"));
    this.state = path.join(this.folder, "state");
    this.temporary = path.join(this.folder, "tmp");
    this.store = path.join(this.folder, "store");
    mkdirSync(this.temporary);
    const KUBECONFIG = path.join(this.state, "kubeconfig");
    this.env = { ...process.env, HOME: this.folder, TMPDIR: this.temporary, KUBECONFIG };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.children].map((child) => child.kill("SIGKILL") && once(child, "exit")));
    await rm(this.folder, { recursive: true, force: true });
  }

  /** Returns the file's path. */
  write(name: string, text: string): string {
    writeFileSync(path.join(this.folder, name), text);
    return path.join(this.folder, name);
  }

  spawn(...[program, ...args]: string[]): Command {
    const child = spawn(program, args, { env: this.env, cwd: this.folder, stdio: ["ignore", "pipe", "pipe"] });
    this.children.add(child.on("exit", () => this.children.delete(child)));
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
    return { output: () => output, exited: once(child, "close").then(([code, signal]) => code ?? signal) };
  }

  async run(...argv: string[]): Promise<void> {
    const { exited, output } = this.spawn(...argv);
    if ((await exited) !== 0) throw new Error(`${argv.join(" ")} failed: ${output()}`);
  }

  /** Some of the processes may have ended by then. */
  async signal(signal: string, processes: readonly MachineProcess[]): Promise<void> {
    await this.spawn("sh", "-c", `kill -s ${signal} ${processes.map(({ pid }) => pid).join(" ")}`).exited;
  }

  /** Oldest first. */
  processes(): MachineProcess[] {
    return [...this.children].flatMap(({ pid, spawnargs: args }) =>
      pid ? { pid, parentPid: 0, isStopped: false, args, folder: `/proc/${pid}` } : [],
    );
  }

  mounts(): string[] {
    return [];
  }
}
