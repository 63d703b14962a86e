/** Reads where a real pod listens, for `mockube why`. Source: proc(5). */
import { readFileSync } from "node:fs";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { NetworkAddress } from "../../../containers/contract/index.js";
import { ANY_ADDRESS } from "../../../simulation/kernel/network/virtual-network.js";
import { parseTcpSockets } from "../../common/tcp-sockets.js";

/** 127.0.0.0/8, also mapped to IPv6, and ::1, in little-endian words. */
const LOOPBACK = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;

/** Lists the listeners in the tables. Every address other than loopback is reported as `ANY_ADDRESS`. */
export const parseListeners = (tables: string): NetworkAddress[] =>
  parseTcpSockets(tables, "listening")
    .map(({ hexAddress, port }) => ({ address: LOOPBACK.test(hexAddress) ? "127.0.0.1" : ANY_ADDRESS, port }))
    .sort((a, b) => a.port - b.port);

function readTable(pid: number, name: string): string {
  // The file is missing if the process has ended, or the kernel has no IPv6.
  return unlessThrows(() => readFileSync(`/proc/${pid}/net/${name}`, "latin1")) ?? "";
}

/** Lists the TCP listeners in a process's network namespace, unless the process has ended. */
export function readListeners(pid: number): NetworkAddress[] | undefined {
  const tables = readTable(pid, "tcp") + readTable(pid, "tcp6");
  return tables ? parseListeners(tables) : undefined;
}
