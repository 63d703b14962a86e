/**
 * The parts of `/proc` and `/sys` that scripts read. Source of the formats: Linux, Documentation/filesystems/proc.rst.
 */

import { joinLines } from "../../api/machinery/lines.js";
import type { Limits, SharedSysctls } from "../../containers/contract/index.js";
import { type FolderContents, generatedFile, generatedFolder, generatedLink } from "./generated.js";
import type { ContainerVolume, FolderNode, MountInfo } from "./node.js";
import type { ProcessInfo, ShownMachine } from "./process-info.js";
import { KERNEL_RELEASE, sysctlFolder } from "./sysctl.js";

const TICKS_PER_SECOND = 100;
const KIB = 1024;
const CPUS = 4;
/** `/proc/PID/fd` lists only descriptors below this number. */
const MAX_LISTED_DESCRIPTORS = 256;
const SECCOMP_MODE = { disabled: 0, filter: 2 };

export interface ProcContext {
  readonly machine: ShownMachine;
  mounts(): readonly MountInfo[];
  now(): number;
  /** The container's start time on the cluster's clock, in milliseconds. */
  readonly startedAt: number;
  readonly isPrivileged?: boolean;
  /** Whether a seccomp filter applies. */
  readonly hasSeccompFilter?: boolean;
  /** Whether Linux's no_new_privs flag is set, as it is by `allowPrivilegeEscalation: false`. */
  readonly noNewPrivileges?: boolean;
  limits?(): Limits;
  /** Sysctl values that override the defaults. */
  readonly sysctls?: Map<string, string>;
  readonly sharedSysctls?: SharedSysctls | undefined;
}

const formatFields = (all: Readonly<Record<string, string | number>>): string =>
  joinLines(Object.entries(all).map(([name, value]) => `${name}:\t${value}`));
/** Returns the program's base name, cut to Linux's limit of 15 characters. */
const commandName = ({ args }: ProcessInfo): string => (args[0] ?? "").replace(/.*\//, "").slice(0, 15);
const nulTerminated = (words: Iterable<string>): string => [...words].map((word) => `${word}\0`).join("");

function formatMount({ path, device, type, readOnly }: MountInfo): string {
  const escapedPath = path.replace(/[ \t\n\\]/g, escapeOctal);
  return `${device} ${escapedPath} ${type} ${readOnly ? "ro" : "rw"},relatime 0 0`;
}

const escapeOctal = (char: string): string => `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`;

function formatStatus(info: ProcessInfo, { machine, hasSeccompFilter, noNewPrivileges }: ProcContext): string {
  const { pid, parent, user } = info;
  // The real, effective, saved and file system IDs are all the same.
  const idColumns = (id: number): string => Array(4).fill(id).join("\t");
  const boundingSet = machine.capabilities.toString(16).padStart(16, "0");
  const capabilities = user.uid === 0 ? boundingSet : "0000000000000000";
  return formatFields({
    Name: commandName(info),
    Umask: "0022",
    State: "S (sleeping)",
    Tgid: pid,
    Ngid: 0,
    Pid: pid,
    PPid: parent,
    TracerPid: 0,
    Uid: idColumns(user.uid),
    Gid: idColumns(user.gid),
    FDSize: 64,
    Groups: `${user.groups.join(" ")} `,
    VmSize: "    4404 kB",
    VmRSS: "    1024 kB",
    Threads: 1,
    SigIgn: info.ignoredSignalMask.toString(16).padStart(16, "0"),
    CapPrm: capabilities,
    CapEff: capabilities,
    CapBnd: boundingSet,
    NoNewPrivs: noNewPrivileges ? 1 : 0,
    Cpus_allowed: ((1 << CPUS) - 1).toString(16),
    Cpus_allowed_list: `0-${CPUS - 1}`,
    Seccomp: hasSeccompFilter ? SECCOMP_MODE.filter : SECCOMP_MODE.disabled,
  });
}

/** Formats `/proc/PID/stat`. The comments use the field names of proc(5). */
function formatStat(info: ProcessInfo, bootedAt: number): string {
  const { pid, parent, group, startedAt } = info;
  const startTicks = Math.max(0, Math.floor(((startedAt - bootedAt) / 1000) * TICKS_PER_SECOND));
  const fields = [
    ...[parent, group, group], // ppid, pgrp, session
    ...[0, -1, 4_194_560], // tty_nr, tpgid, flags
    ...Array(8).fill(0), // page faults and CPU times
    ...[20, 0, 1, 0], // priority, nice, num_threads, itrealvalue
    ...[startTicks, 4_509_696, 256], // starttime, vsize, rss
    ...Array(28).fill(0),
  ];
  return `${pid} (${commandName(info)}) S ${fields.join(" ")}\n`;
}

/** The last process that has listed its own descriptors. It has the folder itself open, as the lowest free one. */
const listers = new WeakMap<ProcContext, number>();

function descriptorFolder(context: ProcContext, { pid, uid }: ProcessInfo): FolderNode {
  const entries = (): FolderContents => {
    const targets = Array.from({ length: MAX_LISTED_DESCRIPTORS }, (_, fd) => {
      const open = context.machine.descriptor(pid, fd);
      return open?.terminal ? "/dev/pts/0" : open && (open.file?.path ?? open.device ?? `pipe:[${pid * 1000 + fd}]`);
    });
    if (listers.get(context) === pid) targets[targets.indexOf(undefined)] = `/proc/${pid}/fd`;
    return Object.fromEntries(targets.flatMap((target, fd) => (target ? [[fd, generatedLink(target)]] : [])));
  };
  const names = (reader?: number): string[] => {
    if (reader === pid) listers.set(context, pid);
    return Object.keys(entries());
  };
  return { ...generatedFolder(entries, uid), names };
}

function processFolder(context: ProcContext, info: ProcessInfo): FolderNode {
  const { args, env, folder, pid, user } = info;
  const { uid } = user;
  const mounts = generatedFile(() => joinLines(context.mounts().map(formatMount)));
  const [command = ""] = args;
  return generatedFolder(
    () => ({
      cgroup: generatedFile(() => "0::/\n"),
      cmdline: generatedFile(() => info.title ?? nulTerminated(args)),
      comm: generatedFile(() => `${commandName(info)}\n`),
      cwd: generatedLink(folder),
      environ: generatedFile(() => nulTerminated([...env].map(([name, value]) => `${name}=${value}`)), {
        mode: 0o400,
        uid,
      }),
      exe: generatedLink(command.startsWith("/") ? command : `/bin/${commandName(info)}`),
      fd: descriptorFolder(context, info),
      mounts,
      oom_score_adj: generatedFile(() => `${context.limits?.().oomScoreAdj ?? 0}\n`, { mode: 0o644 }),
      root: context.machine.rootOf(pid) ?? generatedLink("/"),
      stat: generatedFile(() => formatStat(info, context.startedAt)),
      status: generatedFile(() => formatStatus(info, context)),
    }),
    uid,
  );
}

function formatMeminfo(memory: number): string {
  const total = Math.floor(memory / KIB);
  // Half of the memory is reported as free, and a quarter as cache.
  const parts = {
    MemTotal: total,
    MemFree: total >> 1,
    MemAvailable: (total >> 2) * 3,
    Buffers: 0,
    Cached: total >> 2,
    SwapCached: 0,
    SwapTotal: 0,
    SwapFree: 0,
  };
  return joinLines(
    Object.entries(parts).map(([name, value]) => `${`${name}:`.padEnd(16)}${String(value).padStart(8)} kB`),
  );
}

const formatCpuinfo = (cpus: number): string =>
  Array.from(
    { length: cpus },
    (_, i) => `processor\t: ${i}\nvendor_id\t: mockube\nmodel name\t: simulated\ncpu cores\t: ${cpus}\n\n`,
  ).join("");

const constantFile = (value: string | number): ReturnType<typeof generatedFile> =>
  generatedFile(() => `${value}\n`, { mode: 0o644 });
const fixedFolder = (entries: FolderContents): FolderNode => generatedFolder(() => entries);

function procEntries(context: ProcContext): FolderContents {
  const { machine } = context;
  const processes = machine.processes();
  const uptimeSeconds = (): string => Math.max(0, (context.now() - context.startedAt) / 1000).toFixed(2);
  return {
    ...Object.fromEntries(processes.map((info) => [`${info.pid}`, processFolder(context, info)])),
    cpuinfo: generatedFile(() => formatCpuinfo(CPUS)),
    loadavg: generatedFile(() => `0.00 0.00 0.00 1/${processes.length} ${processes.at(-1)?.pid ?? 0}\n`),
    meminfo: generatedFile(() => formatMeminfo(16 * 1024 ** 3)),
    mounts: generatedLink("self/mounts"),
    // The target depends on the process that follows the link.
    self: generatedLink("", (pid) => `${pid}`),
    sys: sysctlFolder({
      random: machine.random,
      hostname: machine.hostname,
      sysctls: context.sysctls,
      sharedSysctls: context.sharedSysctls,
      isPrivileged: context.isPrivileged,
    }),
    uptime: generatedFile(() => `${uptimeSeconds()} ${uptimeSeconds()}\n`),
    version: generatedFile(() => `Linux version ${KERNEL_RELEASE} (mockube) #1 SMP\n`),
  };
}

function sysEntries({ machine }: ProcContext): FolderContents {
  const online = constantFile(`0-${CPUS - 1}`);
  // Derive the MAC address from the IP address, as Docker does.
  const hex = machine.network.address.split(".").map((part) => Number(part).toString(16).padStart(2, "0"));
  const mac = hex.length === 4 ? ["02", "42", ...hex].join(":") : "02:42:00:00:00:01";
  const interfaceFolder = (address: string, mtu: number): FolderNode =>
    fixedFolder({ address: constantFile(address), mtu: constantFile(mtu), operstate: constantFile("up") });
  return {
    class: fixedFolder({
      net: fixedFolder({ eth0: interfaceFolder(mac, 1500), lo: interfaceFolder("00:00:00:00:00:00", 65_536) }),
    }),
    devices: fixedFolder({ system: fixedFolder({ cpu: fixedFolder({ online }) }) }),
    fs: fixedFolder({ cgroup: fixedFolder({}) }),
  };
}

const zeroCapacity = { space: () => ({ size: 0, used: 0 }) };
export const procVolume = (context: ProcContext): ContainerVolume => ({
  root: generatedFolder(() => procEntries(context)),
  device: "proc",
  type: "proc",
  ...zeroCapacity,
});
export const sysVolume = (context: ProcContext): ContainerVolume => ({
  root: generatedFolder(() => sysEntries(context)),
  device: "sysfs",
  type: "sysfs",
  ...zeroCapacity,
});
