/**
 * Passes SIGINT, SIGTERM and SIGHUP on to a command.
 *
 * Ctrl-C has already reached the command through its process group, and a
 * second SIGINT would interrupt a test runner's cleanup. Node does not say where a signal came from, so an idle `cat` in
 * the same group acts as a witness: it dies of a signal to the group, and survives one to this process alone.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { onHangUp } from "./hang-up.js";

function startWitness() {
  const cat = spawn("/bin/cat", { stdio: ["pipe", "pipe", "ignore"] });
  cat.stdin.on("error", () => {});
  const wasInterrupted = new Promise<boolean>((resolve) => {
    cat.on("exit", (_, signal) => resolve(signal === "SIGINT")).on("error", () => resolve(false));
  });
  return {
    /** Ends the witness, and returns whether SIGINT had done so before. */
    stop(): Promise<boolean> {
      cat.stdin.end();
      return wasInterrupted;
    },
  };
}

/** A command such as `timeout` leaves this process's group. */
function hasOwnGroup({ pid }: ChildProcess): boolean {
  try {
    return pid !== undefined && process.kill(-pid, 0);
  } catch {
    return false;
  }
}

/** Returns a function that stops the forwarding. Where there is no `cat`, every signal is passed on. */
export function forwardSignals(command: ChildProcess, sigtermAs: NodeJS.Signals = "SIGTERM"): () => void {
  const onTerminate = (): void => void command.kill(sigtermAs);
  const onInterrupt = async (): Promise<void> => {
    // On Windows, only the console sends SIGINT, to the command too. `kill` would end the command without its cleanup.
    if (process.platform === "win32") return;
    const hasReachedGroup = witness.stop();
    witness = startWitness();
    if (!(await hasReachedGroup) || hasOwnGroup(command)) command.kill("SIGINT");
  };
  process.on("SIGINT", onInterrupt).on("SIGTERM", onTerminate);
  // An interactive shell ignores SIGTERM, and Windows cannot send SIGHUP.
  const offHangUp = onHangUp(() => command.kill(process.platform === "win32" ? "SIGTERM" : "SIGHUP"));
  let witness = startWitness();
  return () => {
    process.off("SIGINT", onInterrupt).off("SIGTERM", onTerminate);
    offHangUp();
    void witness.stop();
  };
}
