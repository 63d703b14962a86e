import { existsSync, readFileSync } from "node:fs";

const STAT_FILE = "/proc/self/stat";
const TICKS_PER_SECOND = 100;

/** Node cannot ask for this time, so it is known only on Linux. Source: cutime and cstime in proc_pid_stat(5). */
function childrenSeconds(): number {
  if (!existsSync(STAT_FILE)) return 0;
  const stat = readFileSync(STAT_FILE, "utf8");
  // the third field follows the program's name, which can contain spaces
  const [user, system] = stat
    .slice(stat.lastIndexOf(")") + 2)
    .split(" ")
    .slice(13, 15);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

/** The CPU time of this process, and of the child processes that have ended. Detached processes are not included. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + childrenSeconds();
}
