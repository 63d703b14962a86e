import { Writable } from "node:stream";
import type { RunningContainer } from "../../../containers/container.js";
import { SCRIPT_TIMEOUT_MS, type ScriptResult } from "../../engine/commands.js";

/** The limit on captured output, far above what any check compares. */
const MAX_OUTPUT_LENGTH = 1024 * 1024;

function collector() {
  let text = "";
  const stream = new Writable({
    decodeStrings: true,
    write(bytes: Buffer, _, done) {
      // Never acknowledge excess output: the program blocks until its timeout.
      if (text.length > MAX_OUTPUT_LENGTH) return;
      text += bytes.toString();
      done();
    },
  });
  return { stream, text: () => text };
}

/**
 * Runs a script in a learner's container, stopping at the first failed command. labs/engine/commands.ts has the
 * equivalent for the host.
 */
export async function runScript(container: RunningContainer, script: string): Promise<ScriptResult> {
  const [stdout, stderr] = [collector(), collector()];
  const command = container.exec(["sh", "-e", "-c", script], { stdout: stdout.stream, stderr: stderr.stream });
  let isCutOff = false;
  const timer = setTimeout(() => {
    isCutOff = true;
    command.kill();
  }, SCRIPT_TIMEOUT_MS);
  const code = await command.exited;
  clearTimeout(timer);
  return { code, stdout: stdout.text(), stderr: stderr.text(), timedOut: isCutOff };
}
