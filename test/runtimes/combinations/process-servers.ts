/** Reads what server.sh has, through its root in /proc. That needs nothing from mockube, and also works during a freeze. */
import { execFileSync } from "node:child_process";
import { existsSync, lstatSync, readFileSync, type Stats } from "node:fs";
import path from "node:path";
import type { Machine, MachineProcess } from "./machine.js";
import { MOUNT_PATHS, portOf, SERVER_SCRIPT, type Store, storesOf } from "./manifests.js";
import { processOf } from "./processes.js";
import { countWrites, type Observation, type Server, type Servers, type StoreContents } from "./servers.js";

interface LiveServer extends Server {
  readonly process: MachineProcess;
}

/** Neither Node nor BusyBox has these calls. Source: Linux, syscall_64.tbl and asm-generic/unistd.h. */
const [SETXATTR, GETXATTR] = process.arch === "arm64" ? [5, 8] : [188, 191];
const SET_ATTRIBUTE = `syscall(${SETXATTR}, $_, $name = "user.type", $value = "text", 4, 0) == 0 or die $! for @ARGV`;
const GET_ATTRIBUTE = `print syscall(${GETXATTR}, $ARGV[0], $name = "user.type", $value = "none", 4) < 0 ? "none" : $value`;
const perl = (script: string, ...files: string[]): string =>
  execFileSync("perl", ["-e", script, ...files], { encoding: "utf8", stdio: "pipe" });

/** Without mounts, mockube has rewritten the paths in the server's arguments. */
const folderOf = ({ process, name }: LiveServer, store: Store): string =>
  `${process.folder}/root${process.args.find((arg) => arg.endsWith(`${MOUNT_PATHS[store]}/${name}`))}`;
const readLines = (file: string): string[] =>
  existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];

/** Starting Perl is costly, and setting an attribute changes the file's ctime. */
const attributes = new Map<string, string>();
function readAttribute(file: string, { ino, ctimeMs }: Stats): string {
  const key = `${file} ${ino} ${ctimeMs}`;
  const value = attributes.get(key) ?? perl(GET_ATTRIBUTE, file);
  attributes.set(key, value);
  return value;
}

function describeFile(file: string): string {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats) return "missing";
  const words = [`mode ${stats.mode.toString(8)}`, `owner ${stats.uid}:${stats.gid}`];
  if (stats.isFile()) words.push(`${stats.size} bytes`);
  if (file.endsWith("/sparse")) words.push(stats.blocks * 512 < stats.size / 2 ? "with holes" : "without holes");
  if (file.endsWith("/attribute")) words.push(`extended attribute: ${readAttribute(file, stats)}`);
  return words.join(", ");
}

function readStore(server: LiveServer, store: Store): StoreContents {
  const folder = folderOf(server, store);
  const files = ["pages", "modes/file", ...server.workload.files];
  return {
    store,
    table: countWrites(readLines(`${folder}/table`)),
    journal: countWrites(readLines(`${folder}/journal`)),
    saved: readLines(`${folder}/saved`),
    seeds: readLines(`${path.dirname(folder)}/seeds`),
    isInitialised: existsSync(`${folder}/account`),
    files: Object.fromEntries(files.map((file) => [file, describeFile(`${folder}/${file}`)])),
  };
}

/** Throws if the server has ended. */
function observe(server: LiveServer): Observation {
  const stores = storesOf(server.workload).map((store) => readStore(server, store));
  const sharedMemory = readLines(`${server.process.folder}/cwd/shared-memory`);
  // This comes last, because the files above only seem to be missing if the process has gone.
  const addresses = readLines(`${server.process.folder}/cwd/addresses`).join("\n");
  if (!addresses) throw new Error(`${server.run} of ${server.workload.name}/${server.name} has ended`);
  return { ...server, stores, sharedMemory, addresses };
}

/** Sets the extended attributes on behalf of the server. */
function setAttributes(server: LiveServer): void {
  const files = storesOf(server.workload).map((store) => `${folderOf(server, store)}/attribute`);
  const bare = files.filter((file) => existsSync(file) && readAttribute(file, lstatSync(file)) === "none");
  if (bare.length > 0) perl(SET_ATTRIBUTE, ...bare);
}

export function processServers(machine: Machine): Servers {
  const locate = (server: Server): LiveServer => ({ ...server, process: processOf(machine, server) });
  return {
    async find(api, { status }, container) {
      const run = await api.fetch(`http://${status?.podIP}:${portOf(container.workload, container.name)}/run`);
      return observe(locate({ ...container, run: run.trim() }));
    },
    async write(_, server) {
      const live = locate(server);
      setAttributes(live);
      return observe(live);
    },
    refresh: (server) => observe(locate(server)),
  };
}

/** Returns the command that runs the server as a local program, with the BusyBox that isolate.sh has unpacked. */
export function installLocalServer(machine: Machine): string[] {
  const script = path.join(machine.folder, "server.sh");
  if (!existsSync(script)) machine.write("server.sh", SERVER_SCRIPT);
  return [`${process.env.MOCKUBE_TEST_IMAGES}/bin/sh`, script];
}
