/** Process, time and user commands. Each export is a command of the same name. */

export { addgroup, adduser, delgroup, deluser } from "./accounts.js";
export { crond, crontab, runParts as "run-parts" } from "./cron/index.js";
export { date } from "./date.js";
export { env, printenv } from "./env.js";
export { flock } from "./flock.js";
export { getopt } from "./getopt.js";
export { hostname } from "./hostname.js";
export { groups, id, whoami } from "./id.js";
export { kill, killall, pidof } from "./kill.js";
export { arch, free, logger, nproc, sync, top, uname, uptime } from "./machine.js";
export { nsenter } from "./nsenter.js";
export { pgrep, pkill } from "./pgrep.js";
export { ps } from "./ps.js";
export { groupadd, groupdel, useradd, userdel, usermod } from "./shadow.js";
export { sleep, usleep } from "./sleep.js";
export { su } from "./su.js";
export { sysctl } from "./sysctl.js";
export { watch } from "./watch.js";
export { chroot, nice, nohup, setsid, time, timeout } from "./wrappers.js";
