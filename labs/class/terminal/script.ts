import { Writable } from "node:stream";
import type { RunningContainer } from "../../../containers/container.js";
import { LIMIT_MS, type Ran } from "../../engine/commands.js";

/** Far more than a check compares. */
const MOST_CHARACTERS = 1024 * 1024;

function collector() {
  let text = "";
  const stream = new Writable({
    decodeStrings: true,
    write(bytes: Buffer, _, done) {
      // a program that writes more gets no answer, and is stopped at the time limit
      if (text.length > MOST_CHARACTERS) return;
      text += bytes.toString();
      done();
    },
  });
  return { stream, text: () => text };
}

/**
 * Runs a script in a learner's container until its first command that fails, as `run` of labs/engine/commands.ts does
 * on this machine.
 */
export async function runScript(container: RunningContainer, script: string): Promise<Ran> {
  const [stdout, stderr] = [collector(), collector()];
  const command = container.exec(["sh", "-e", "-c", script], { stdout: stdout.stream, stderr: stderr.stream });
  let isCutOff = false;
  const timer = setTimeout(() => {
    isCutOff = true;
    command.kill();
  }, LIMIT_MS);
  const code = await command.exited;
  clearTimeout(timer);
  return { code, stdout: stdout.text(), stderr: stderr.text(), isCutOff };
}
