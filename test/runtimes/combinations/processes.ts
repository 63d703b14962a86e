/** Finds servers and mockube's helpers by their place in the process tree, and by what they hold. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { WORK_FOLDER_PREFIX } from "../../../runtimes/oci/names.js";
import type { OtherHelper, PodHelper } from "./generate.js";
import { readLink } from "./isolated-machine.js";
import type { Machine, MachineProcess } from "./machine.js";
import type { Server } from "./servers.js";

function isProcessOne({ folder }: MachineProcess): boolean {
  try {
    return /^NSpid:.*\t1$/m.test(readFileSync(`${folder}/status`, "utf8"));
  } catch {
    return false;
  }
}

/** The servers that are alive, by the names of their runs. */
export function findServers(machine: Machine): Map<string, MachineProcess> {
  const servers = machine
    .processes()
    .filter(({ args }) => args[1]?.endsWith("/server.sh") && args[2].startsWith("run-"));
  // A subshell has the same command line, so the oldest process wins.
  return new Map(servers.reverse().map((server) => [server.args[2], server]));
}

export function processOf(machine: Machine, { run, workload, name }: Server): MachineProcess {
  const process = findServers(machine).get(run);
  if (!process) throw new Error(`${run} of ${workload.name}/${name} has ended`);
  return process;
}

const shares = (namespace: string, a: MachineProcess, b: MachineProcess): boolean =>
  readLink(a, `ns/${namespace}`) === readLink(b, `ns/${namespace}`);

/** Returns the processes that have this role for the server. */
export function findHelpers(
  machine: Machine,
  role: PodHelper | OtherHelper,
  mockube: MachineProcess,
  server: MachineProcess,
): MachineProcess[] {
  const all = machine.processes();
  const parentsOf = (children: MachineProcess[]) =>
    all.filter(({ pid }) => pid !== mockube.pid && children.some(({ parentPid }) => parentPid === pid));
  const shims = parentsOf([server]);
  const podHolders = all.filter((each) => isProcessOne(each) && shares("pid", each, shims[0]));
  const children = all.filter(({ parentPid }) => parentPid === mockube.pid);
  const isOfRouter = ({ args }: MachineProcess) => args[0] === mockube.args[0] || args.includes("monitor");
  const isIdle = ({ pid }: MachineProcess) => !all.some(({ parentPid }) => parentPid === pid);
  const directoryOf = (each: MachineProcess) => readLink(each, "cwd") ?? "";

  switch (role) {
    case "shim":
      return shims;
    case "shim's parent":
      return parentsOf(shims);
    case "pod's holder":
      return podHolders;
    case "pod holder's parent":
      return parentsOf(podHolders);
    case "pod holder's grandparent":
      return parentsOf(parentsOf(podHolders));
    case "node's holder":
      return children.filter((each) => !isOfRouter(each) && isIdle(each) && shares("net", each, server));
    case "work folder's holder":
      return children.filter((each) => path.basename(directoryOf(each)).startsWith(WORK_FOLDER_PREFIX));
    case "image's holder":
      return children.filter((each) => directoryOf(each).startsWith(machine.store));
    case "router's helpers":
      return children.filter(isOfRouter);
  }
}
