/**
 * A machine for real processes, with a Podman store, and PID and mount namespaces. So seeds can run side by side, each
 * process and mount in the namespaces is the seed's own, and all of them end with the test.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import path from "node:path";
import { type Command, Machine, type MachineProcess } from "./machine.js";

type User = "root" | "nobody";

/** Prints its PID outside the namespace. The kernel reaps the orphans of a process that ignores SIGCHLD. */
const INIT = `
read -r pid _ </proc/self/stat
mount -t proc proc /proc
mount -t tmpfs tmpfs /dev/shm
echo "$pid"
exec env --ignore-signal=CHLD cat`;

/** Returns undefined if the process has gone. */
export function readLink({ folder }: MachineProcess, name: string): string | undefined {
  try {
    return readlinkSync(path.join(folder, name));
  } catch {
    return undefined;
  }
}

/** It keeps an unprivileged Podman's namespaces, and outlives every command. */
const isPodmansPause = ({ parentPid, args }: MachineProcess): boolean =>
  parentPid === 1 && /(catatonit|podman)$/.test(args[0]);

export class IsolatedMachine extends Machine {
  private constructor(
    parent: string,
    private readonly user: User,
    private readonly holder: ChildProcess,
    private readonly initPid: number,
  ) {
    super(parent);
    const { folder } = this;
    const storage = `[storage]\ndriver = "overlay"\ngraphroot = "${this.store}"\nrootless_storage_path = "${this.store}"\nrunroot = "${folder}/run"\n`;
    const engine = readFileSync(path.join(parent, user, "containers.conf"), "utf8");
    this.env.CONTAINERS_STORAGE_CONF = this.write("storage.conf", storage);
    this.env.CONTAINERS_CONF = this.write(
      "containers.conf",
      engine.replace(/tmp_dir = .*/, `tmp_dir = "${folder}/podman"`),
    );
    this.env.LOCAL_RUNS = path.join(folder, "runs");
    if (user !== "root") this.env.XDG_RUNTIME_DIR = path.join(folder, "session");
    for (const name of ["runs", "session"]) mkdirSync(path.join(folder, name), { mode: 0o700 });
    execFileSync("chown", ["-R", `${user}:`, folder]);
  }

  /** The test itself is root, and runs every command as `user`. */
  static async start(user: User): Promise<Machine> {
    const parent = process.env.MOCKUBE_TEST_IMAGES;
    if (!parent) throw new Error("run these tests through scripts/real-images/isolate.sh");
    const holder = spawn("unshare", ["--mount", "--pid", "--fork", "sh", "-ec", INIT], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const [pid] = await once(holder.stdout, "data");
    return new IsolatedMachine(parent, user, holder, Number(String(pid)));
  }

  override async stop(): Promise<void> {
    this.holder.stdin?.end();
    await once(this.holder, "exit");
    await super.stop();
  }

  override spawn(...argv: string[]): Command {
    const asUser = this.user === "root" ? [] : ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"];
    const enter = [`--target=${this.initPid}`, "--mount", "--pid", "env", `--chdir=${this.folder}`];
    return super.spawn("nsenter", ...enter, ...asUser, ...argv);
  }

  override processes(): MachineProcess[] {
    return this.allProcesses().filter((each) => !isPodmansPause(each));
  }

  /** Without zombies and the machine's own process 1. */
  private allProcesses(): MachineProcess[] {
    const proc = path.join(`/proc/${this.initPid}/root`, "proc");
    const pids = readdirSync(proc).map(Number);
    return pids
      .filter((pid) => pid > 1)
      .sort((a, b) => a - b)
      .flatMap((pid) => {
        const folder = `${proc}/${pid}`;
        try {
          const stat = readFileSync(`${folder}/stat`, "utf8");
          const [state, parentPid] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
          const args = readFileSync(`${folder}/cmdline`, "utf8").split("\0");
          return state === "Z" ? [] : [{ pid, parentPid: Number(parentPid), isStopped: state === "T", args, folder }];
        } catch {
          return [];
        }
      });
  }

  /** The mount points in the machine's folder, except the one that Podman keeps for its store. */
  override mounts(): string[] {
    const { folder = `/proc/${this.initPid}` } = this.allProcesses().find(isPodmansPause) ?? {};
    const lines = readFileSync(`${folder}/mountinfo`, "utf8").trim().split("\n");
    return lines
      .map((line) => line.split(" ")[4])
      .filter((point) => point.startsWith(`${this.folder}/`) && point !== `${this.store}/overlay`);
  }
}
