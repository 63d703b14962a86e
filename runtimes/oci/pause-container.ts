/** The pause container: process 1 of a pod whose containers share their PID namespace. */

import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { startNamespaceHolder } from "../common/holder.js";
import HIDE_HOST from "./hide-host.sh" with { type: "text" };
import type { ImageHost } from "./host.js";
import PAUSE from "./pause-container.sh" with { type: "text" };

export interface PauseProcess {
  readonly hostPid: number;
  /** The PID as runc sees it. */
  readonly pid: number;
  readonly ended: Promise<void>;
}

export async function startPause(
  host: ImageHost,
  holderPid: number,
  podFolder: string,
  cleanup: ShutdownStack,
): Promise<PauseProcess> {
  const { nsenter, unshare } = host.tools;
  const enterPod = [nsenter, `--target=${holderPid}`, "--user", "--pid", "--net"];
  const pause = await startNamespaceHolder(
    [...enterPod, unshare, "--mount", "--pid", "--fork", "sh", "-c", PAUSE],
    host,
  );
  cleanup.add(() => pause.close());
  // The line lists the process's PIDs, from the outermost namespace to its own.
  const [, hostPid, pid] = /^NSpid:\s+(\d+).*\s(\d+)\s+1$/m.exec(pause.firstOutputLine) ?? [];

  const enterPause = [nsenter, `--target=${hostPid}`, "--user", "--mount"];
  const hider = await startNamespaceHolder([...enterPause, "sh", "-c", HIDE_HOST, podFolder], host);
  await hider.close();
  return { hostPid: Number(hostPid), pid: Number(pid), ended: pause.ended };
}
