/** The pod's network interface, the commands that show it (`ifconfig`, `route` and `arp`), and `getent`. */

import { isGnu, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { CommandError, readOptions, refuse } from "../../lib/command-line/options.js";
import { lookUpHost, readHostsFile, reverseLookUp } from "../../lib/dns/resolver.js";

export interface InterfaceInfo {
  readonly address: string;
  readonly gateway: string;
  /** The network address of the pod's subnet. */
  readonly networkAddress: string;
  readonly broadcast: string;
  /** The MAC address. */
  readonly macAddress: string;
}

/**
 * Describes the pod's interface. It assumes a /24 per node, and derives the MAC address from the IP address as CNI
 * plugins do.
 */
export function interfaceOf({ machine }: Process): InterfaceInfo {
  const { address } = machine.network;
  const octets = address.split(".").map(Number);
  const withLastOctet = (last: number): string => [...octets.slice(0, 3), last].join(".");
  const macAddress = ["0a", "58", ...octets.map((number) => number.toString(16).padStart(2, "0"))].join(":");
  return {
    address,
    gateway: withLastOctet(1),
    networkAddress: withLastOctet(0),
    broadcast: withLastOctet(255),
    macAddress,
  };
}

type InterfaceLines = Readonly<Record<string, readonly string[]>>;

const describeForBusybox = ({ address, broadcast, macAddress }: InterfaceInfo): InterfaceLines => ({
  eth0: [
    `eth0      Link encap:Ethernet  HWaddr ${macAddress.toUpperCase()}  `,
    `          inet addr:${address}  Bcast:${broadcast}  Mask:255.255.255.0`,
    "          UP BROADCAST RUNNING MULTICAST  MTU:1500  Metric:1",
  ],
  lo: [
    "lo        Link encap:Local Loopback  ",
    "          inet addr:127.0.0.1  Mask:255.0.0.0",
    "          UP LOOPBACK RUNNING  MTU:65536  Metric:1",
  ],
});

const describeForNetTools = ({ address, broadcast, macAddress }: InterfaceInfo): InterfaceLines => ({
  eth0: [
    "eth0: flags=4163<UP,BROADCAST,RUNNING,MULTICAST>  mtu 1500",
    `        inet ${address}  netmask 255.255.255.0  broadcast ${broadcast}`,
    `        ether ${macAddress}  txqueuelen 0  (Ethernet)`,
  ],
  lo: [
    "lo: flags=73<UP,LOOPBACK,RUNNING>  mtu 65536",
    "        inet 127.0.0.1  netmask 255.0.0.0",
    "        loop  txqueuelen 1000  (Local Loopback)",
  ],
});

/** Whether a command is that of the package net-tools, which Alpine installs beside BusyBox's. */
const isFromNetTools = ({ files }: Process): boolean => isGnu(files) || files.kind("/usr/bin/ifconfig") !== undefined;

export const ifconfig = printingProgram((process) => {
  const linesByInterface = (isFromNetTools(process) ? describeForNetTools : describeForBusybox)(interfaceOf(process));
  const [name, ...settings] = process.args.slice(1).filter((word) => word !== "-a");
  if (name?.startsWith("-")) refuse(`option ${name}`);
  if (settings.length > 0) throw new CommandError("SIOCSIFADDR: Operation not permitted");
  if (name !== undefined && !Object.hasOwn(linesByInterface, name))
    throw new CommandError(`${name}: error fetching interface information: Device not found`);
  return (name === undefined ? Object.values(linesByInterface) : [linesByInterface[name]])
    .map((lines) => `${lines.join("\n")}\n\n`)
    .join("");
});

export const route = printingProgram((process) => {
  const options = readOptions(process.args, "n,numeric 4");
  if (options.operands.length > 0) refuse("changing routes");
  const { gateway, networkAddress } = interfaceOf(process);
  const row = (to: string, via: string, mask: string, flags: string): string =>
    `${to.padEnd(15)} ${via.padEnd(15)} ${mask.padEnd(15)} ${flags.padEnd(5)} 0      0        0 eth0\n`;
  const head =
    "Kernel IP routing table\nDestination     Gateway         Genmask         Flags Metric Ref    Use Iface\n";
  const defaultRoute = row(options.has("n") ? "0.0.0.0" : "default", gateway, "0.0.0.0", "UG");
  const noGateway = options.has("n") || isFromNetTools(process) ? "0.0.0.0" : "*";
  return head + defaultRoute + row(networkAddress, noGateway, "255.255.255.0", "U");
});

/** The simulated network needs no ARP, so the table is empty. */
export const arp: Program = ({ args }) => (readOptions(args, "anev").operands.length > 0 ? 1 : 0);

/**
 * Looks up a host, and returns the lines that `getent hosts` or `getent ahosts` prints for it. Source: glibc's
 * nss/getent.c hosts_keys and ahosts_keys_int.
 */
async function hostLines(process: Process, database: string, key: string): Promise<string[]> {
  const { name, addresses } = await lookUpHost(process, key);
  if (database === "hosts") {
    const displayName = addresses[0] === key ? await reverseLookUp(process, key) : name;
    return displayName === undefined ? [] : addresses.map((address) => `${address.padEnd(15)} ${displayName}`);
  }
  // Each address gets one line per socket type. Only the very first line includes the canonical name.
  const types = isGnu(process.files) ? ["STREAM", "DGRAM", "RAW"] : ["STREAM", "DGRAM"];
  const databaseOf = (address: string): string => (address.includes(":") ? "ahostsv6" : "ahostsv4");
  return addresses
    .filter((address) => database === "ahosts" || database === databaseOf(address))
    .flatMap((address) => types.map((type) => `${address.padEnd(15)} ${type.padEnd(6)} `))
    .map((line, i) => (i === 0 ? line + name : line));
}

interface GetentResult {
  readonly lines: readonly string[];
  readonly foundAllKeys: boolean;
}

/** Finds users or groups by name or ID. Without keys, lists all of them. */
function findAccounts({ files }: Process, database: "passwd" | "group", keys: readonly string[]): GetentResult {
  const list = database === "passwd" ? readUsers(files) : readGroups(files);
  const found =
    keys.length === 0 ? list : keys.flatMap((key) => list.filter(({ name, id }) => name === key || String(id) === key));
  return { lines: found.map(({ fields }) => fields.join(":")), foundAllKeys: found.length >= keys.length };
}

function listHostsFile({ files }: Process): GetentResult {
  const lines = readHostsFile(files)
    .filter(([address]) => address)
    .map(([address, ...names]) => `${address.padEnd(15)} ${names.join(" ")}`);
  return { lines, foundAllKeys: true };
}

async function findHosts(process: Process, database: string, keys: readonly string[]): Promise<GetentResult> {
  const lines: string[] = [];
  let foundAllKeys = true;
  for (const key of keys) {
    const found = await hostLines(process, database, key);
    lines.push(...found);
    foundAllKeys &&= found.length > 0;
  }
  return { lines, foundAllKeys };
}

export const getent: Program = async (process) => {
  const [database = "", ...keys] = process.args.slice(1);
  let result: GetentResult;
  if (database === "passwd" || database === "group") {
    result = findAccounts(process, database, keys);
  } else if (/^(?:hosts|ahosts(?:v[46])?)$/.test(database)) {
    result = keys.length === 0 ? listHostsFile(process) : await findHosts(process, database, keys);
  } else throw new CommandError(unsimulatedOrUnknown(`the database '${database}'`));
  await process.stdout.write(result.lines.map((line) => `${line}\n`).join(""));
  return result.foundAllKeys ? 0 : 2;
};
