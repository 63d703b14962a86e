/** Stops the processes of `mockube run --image`. The cluster keeps their volumes, so a server must have time to save. */
import { MIN_GRACE_MS } from "../../client/helpers/grace-period.js";
import { waitAtMost } from "../../kubelet/pod/real-time.js";
import type { ProcessLauncher } from "../../runtimes/local/launcher/index.js";
import type { Launch } from "../../runtimes/local/launcher/launch.js";
import { isWriter } from "../../runtimes/local/launchers.js";

/** Node's timers cannot wait longer. */
const MAX_GRACE_MS = 2 ** 31 - 1;

const podOf = ({ container }: Launch): string => `${container.image?.namespace}/${container.pod}`;

/** Resolves to whether the process has ended without being killed. */
async function stopWriter(launch: Launch): Promise<boolean> {
  const graceMs = (launch.container.image?.graceSeconds ?? 0) * 1000;
  // One that has not started has nothing to save.
  await launch.beginGracePeriod().catch(() => launch.crash());
  const wasKilledBefore = launch.isKilled;
  let hasEnded = false;
  const ended = launch.ended.then(() => (hasEnded = true));
  launch.signal(launch.stopSignal);
  await waitAtMost(ended, Math.min(Math.max(graceMs, MIN_GRACE_MS), MAX_GRACE_MS));
  if (!hasEnded) launch.crash();
  await ended;
  return wasKilledBefore || !launch.isKilled;
}

/** Gives each process with a writable volume its pod's grace period, and any other two seconds. Resolves to the exit code. */
export async function stopImageProcesses(launcher: ProcessLauncher, warn: (line: string) => void): Promise<number> {
  const launches = [...launcher.launches.values()];
  const writers = launches.filter(({ container }) => isWriter(container));
  if (writers.length > 0)
    warn(`waiting for these pods' programs to stop: ${writers.map(podOf).join(", ")}. Press Ctrl-C again to kill them`);
  for (const launch of launches) if (!writers.includes(launch)) launch.signal("SIGKILL");
  const outcomes = await Promise.all(writers.map(stopWriter));
  await launcher.killAll();
  const killed = writers.filter((_, i) => !outcomes[i]).map(podOf);
  if (killed.length === 0) return 0;
  warn(`these pods' programs were killed before they had stopped, and may have lost data: ${killed.join(", ")}`);
  return 1;
}
