/** `ip link` for the network interfaces that a program adds itself. No traffic goes through them. */

import type { NetworkLink } from "../../../containers/contract/index.js";
import { checkCapability } from "../../kernel/capabilities.js";
import type { Process } from "../../kernel/program.js";

/** The flags and state that the kernel reports for each link type, when down and when up. */
const TYPES: Readonly<Record<string, Readonly<Record<"down" | "up", string>>>> = {
  bridge: {
    down: "<BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN qlen 1000",
    up: "<NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc noqueue state DOWN qlen 1000",
  },
  dummy: {
    down: "<BROADCAST,NOARP> mtu 1500 qdisc noop state DOWN qlen 1000",
    up: "<BROADCAST,NOARP,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000",
  },
};
const BUILT_IN_LINKS = ["lo", "eth0"];

/** The added interfaces, as `ip link` shows them. */
export function addedDevices({ machine }: Process) {
  const macAddress = (index: number): string =>
    [2, 0, 0, 0, 0, index].map((part) => (part & 255).toString(16).padStart(2, "0")).join(":");
  return [...machine.network.links].map(([name, { index, type, isUp }]) => ({
    name,
    index,
    title: `${name}: ${TYPES[type]?.[isUp ? "up" : "down"]}`,
    link: `link/ether ${macAddress(index)} brd ff:ff:ff:ff:ff:ff`,
  }));
}

const netlinkError = (problem: string): string => `RTNETLINK answers: ${problem}`;
const describeMissingLink = (name: string): string =>
  BUILT_IN_LINKS.includes(name) ? netlinkError("Operation not supported") : `can't find device '${name}'`;

function addLink(links: Map<string, NetworkLink>, words: readonly string[]): string | undefined {
  const typeIndex = words.indexOf("type");
  const name = (words[0] === "name" ? words[1] : words[0]) ?? "";
  const type = typeIndex < 0 ? "" : (words[typeIndex + 1] ?? "");
  if (BUILT_IN_LINKS.includes(name) || links.has(name)) return netlinkError("File exists");
  if (!Object.hasOwn(TYPES, type)) return netlinkError("Operation not supported");
  const index = Math.max(BUILT_IN_LINKS.length, ...[...links.values()].map((link) => link.index)) + 1;
  links.set(name, { index, type, isUp: false });
  return undefined;
}

function setLink(links: Map<string, NetworkLink>, words: readonly string[]): string | undefined {
  const [name = "", ...settings] = words[0] === "dev" ? words.slice(1) : words;
  const link = links.get(name);
  if (!link) return describeMissingLink(name);
  if (settings.some((word) => word !== "up" && word !== "down")) return netlinkError("Operation not supported");
  links.set(name, { ...link, isUp: settings.length > 0 ? settings.at(-1) === "up" : link.isUp });
  return undefined;
}

function deleteLink(links: Map<string, NetworkLink>, words: readonly string[]): string | undefined {
  const name = (words[0] === "dev" ? words[1] : words[0]) ?? "";
  return links.delete(name) ? undefined : describeMissingLink(name);
}

/** Runs `ip link add`, `del` or `set`. Returns an error message on failure. */
export function changeLinks(process: Process, command: string, words: readonly string[]): string | undefined {
  if (!checkCapability(process, "NET_ADMIN", "ip link")) return netlinkError("Operation not permitted");
  const { links } = process.machine.network;
  // The commands may be abbreviated.
  if (/^a(dd?)?$/.test(command)) return addLink(links, words);
  if (/^set?$/.test(command)) return setLink(links, words);
  if (/^d(el(ete)?)?$/.test(command)) return deleteLink(links, words);
  return netlinkError("Operation not supported");
}
