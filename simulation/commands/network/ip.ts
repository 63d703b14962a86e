/**
 * The `ip` command. It shows the pod's addresses, links, routes and rules. Only links can be changed (see links.ts).
 */

import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage, unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { CommandError, UsageError } from "../../lib/command-line/options.js";
import { type InterfaceInfo, interfaceOf } from "./interfaces.js";
import { addedDevices, changeLinks } from "./links.js";

interface NetworkDevice {
  readonly name: string;
  readonly index: number;
  /** The device's name, flags and settings, as they are printed after its index. */
  readonly title: string;
  /** The line with the link type and the MAC address. */
  readonly link: string;
  /** The IPv4 address and its scope, as they are printed after `inet`. */
  readonly inet?: string;
}

const listDevices = ({ address, broadcast, macAddress }: InterfaceInfo): readonly NetworkDevice[] => [
  {
    name: "lo",
    index: 1,
    title: "lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN qlen 1000",
    link: "link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00",
    inet: "127.0.0.1/8 scope host lo",
  },
  {
    name: "eth0",
    index: 2,
    title: "eth0@if3: <BROADCAST,MULTICAST,UP,LOWER_UP,M-DOWN> mtu 1500 qdisc noqueue state UP qlen 1000",
    link: `link/ether ${macAddress} brd ff:ff:ff:ff:ff:ff`,
    inet: `${address}/24 brd ${broadcast} scope global eth0`,
  },
];

interface IpOptions {
  readonly isOneLine: boolean;
  readonly isBrief: boolean;
  /** The address family to show: `inet`, `inet6` or `link`. Undefined shows all. */
  readonly family: string | undefined;
  /** The arguments after the options. */
  readonly words: readonly string[];
}

/** Parses the options of `ip`. Throws UsageError for an unsupported option. */
function parseIpOptions(args: readonly string[]): IpOptions {
  let isOneLine = false;
  let isBrief = false;
  let family: string | undefined;
  let index = 1;
  for (; args[index]?.startsWith("-"); index++) {
    const name = args[index].replace(/^--?/, "");
    // The first pattern matches every abbreviation of `oneline`.
    if (/^o(?:n(?:e(?:l(?:i(?:ne?)?)?)?)?)?$/.test(name)) isOneLine = true;
    else if (/^br(?:ief)?$/.test(name)) isBrief = true;
    else if (/^(?:4|6|0)$/.test(name)) family = { 4: "inet", 6: "inet6", 0: "link" }[name];
    else if (/^f(?:amily)?$/.test(name)) family = args[++index];
    // The options that match here, such as `-color`, are accepted and ignored.
    else if (!/^(?:c(?:olor)?(?:=.*)?|n|N|r|resolve)$/.test(name))
      throw new UsageError(notSimulatedMessage(`the option '${args[index]}'`));
  }
  return { isOneLine, isBrief, family, words: args.slice(index) };
}

const LIFETIME = "       valid_lft forever preferred_lft forever";

function formatDevice(device: NetworkDevice, { isOneLine, isBrief, family }: IpOptions, withAddress: boolean): string {
  const { name, index, title, link, inet } = device;
  if (isBrief) {
    // The brief format has the name, the state, and either the IP address or the MAC address and flags.
    const [, state] = /state (\w+)/.exec(title) ?? [];
    const [, macAddress] = link.split(" ");
    const flags = /<(.*)>/.exec(title)?.[1];
    const displayName = /^[^:]+/.exec(title)?.[0] ?? name;
    const details = withAddress ? (inet?.split(" ")[0] ?? "") : `${macAddress} <${flags}>`;
    return `${displayName.padEnd(16)} ${state?.padEnd(14)} ${details} \n`;
  }
  if (withAddress && isOneLine) return inet === undefined ? "" : `${index}: ${name}    inet ${inet}\\${LIFETIME}\n`;
  const lines = [`${index}: ${title}`, ...(family === undefined || family === "link" ? [`    ${link}`] : [])];
  if (withAddress && inet !== undefined && family !== "link") lines.push(`    inet ${inet}`, LIFETIME);
  return `${lines.join(isOneLine ? "\\" : "\n")}\n`;
}

/** Filters the devices by the arguments of `ip … show`. */
function selectDevices(process: Process, words: readonly string[]): readonly NetworkDevice[] {
  const allDevices: readonly NetworkDevice[] = [...listDevices(interfaceOf(process)), ...addedDevices(process)];
  const scopeIndex = words.indexOf("scope");
  const isScopeArgument = (i: number): boolean => scopeIndex >= 0 && (i === scopeIndex || i === scopeIndex + 1);
  const inScope = allDevices.filter(({ inet }) => scopeIndex < 0 || inet?.includes(` scope ${words[scopeIndex + 1]}`));

  const deviceName = words.find((word, i) => word !== "dev" && word !== "up" && !isScopeArgument(i));
  if (deviceName === undefined) return inScope;
  if (allDevices.some(({ name }) => name === deviceName)) return inScope.filter(({ name }) => name === deviceName);
  throw new CommandError(
    isGnu(process.files) ? `Device "${deviceName}" does not exist.` : `can't find device '${deviceName}'`,
  );
}

function formatRoutes(
  { address, gateway, networkAddress }: InterfaceInfo,
  [command, ...words]: readonly string[],
): string {
  if (command !== "get") {
    const showsOnlyDefault = words.includes("default") || words.includes("0/0");
    return `default via ${gateway} dev eth0\n${showsOnlyDefault ? "" : `${networkAddress}/24 dev eth0 scope link  src ${address}\n`}`;
  }
  const [target = ""] = words;
  const isInSubnet = target.startsWith(networkAddress.replace(/\d+$/, ""));
  return `${target}${isInSubnet ? "" : ` via ${gateway}`} dev eth0  src ${address}\n`;
}

/** Formats the output of a command that shows routes, rules, links or addresses. */
function formatObjects(
  process: Process,
  options: IpOptions,
  kind: string,
  command: string,
  args: readonly string[],
): string {
  if (kind === "rule")
    return "0:\tfrom all lookup local\n32766:\tfrom all lookup main\n32767:\tfrom all lookup default\n";
  // Pods have no IPv6 routes or addresses here.
  const isIpv6 = options.family === "inet6";
  if (kind === "route") return isIpv6 ? "" : formatRoutes(interfaceOf(process), [command, ...args]);

  const devices = selectDevices(process, args);
  const withAddress = kind === "address";
  if (withAddress && isIpv6) return "";
  return devices.map((device) => formatDevice(device, options, withAddress)).join("");
}

export const ip: Program = async (process) => {
  const options = parseIpOptions(process.args);
  const [object = "", command = "show", ...rest] = options.words;
  const kind = ["address", "link", "route", "neighbour", "rule"].find(
    (name) => object !== "" && name.startsWith(object),
  );
  if (kind === undefined) throw new CommandError(unsimulatedOrUnknown(`the object '${object}'`));

  // Matches `ls`, and every abbreviation of `show` or `list`.
  const isShow = /^(?:s(?:h(?:ow?)?)?|l(?:i(?:st?)?|s)?)$/.test(command);
  if (isShow || (kind === "route" && command === "get")) {
    // The neighbour table is always empty.
    if (kind !== "neighbour") await process.stdout.write(formatObjects(process, options, kind, command, rest));
    return 0;
  }

  const problem = kind === "link" ? changeLinks(process, command, rest) : "RTNETLINK answers: Operation not permitted";
  if (problem === undefined) return 0;
  await process.stderr.write(`ip: ${problem}\n`);
  return problem.startsWith("RTNETLINK") ? 2 : 1;
};
