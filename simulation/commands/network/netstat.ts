/** `netstat`: lists the pod's listening ports. Source: busybox networking/netstat.c. */

import type { NetworkAddress } from "../../../containers/contract/index.js";
import { ANY_ADDRESS } from "../../kernel/network/virtual-network.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";

function formatRow(protocol: string, { address, port }: NetworkAddress, state: string): string {
  const foreignAddress = address.includes(":") ? ":::*" : "0.0.0.0:*";
  return `${protocol}        0      0 ${`${address}:${port}`.padEnd(23)} ${foreignAddress.padEnd(23)} ${state.padEnd(12)}`;
}

function describeSelection(options: CommandOptions): string {
  if (options.has("a")) return "servers and established";
  return options.has("l") ? "only servers" : "w/o servers";
}

export const netstat = printingProgram(async (process) => {
  const options = readOptions(process.args, "a,all l,listening t,tcp u,udp n,numeric e,extend p,programs W,wide wx");
  if (!options.has("l")) await process.stderr.write(`netstat: ${notSimulatedMessage("listing connections")}\n`);

  const showsAllProtocols = !["t", "u", "w", "x"].some((letter) => options.has(letter));
  const showsProtocol = (letter: string): boolean => showsAllProtocols || options.has(letter);
  const showsListeners = (letter: string): boolean => (options.has("l") || options.has("a")) && showsProtocol(letter);
  const { tcp, udp } = await process.machine.network.ports();

  const rows = [
    ...(showsListeners("t") ? tcp.map((socket) => formatRow("tcp", socket, "LISTEN")) : []),
    ...(showsListeners("u") ? udp.map((port) => formatRow("udp", { address: ANY_ADDRESS, port }, "")) : []),
  ];
  // Most scripts look only for a port, so the rows are printed anyway. The message makes a failure unknown.
  if (options.has("p") && rows.length > 0)
    await process.stderr.write(`netstat: ${notSimulatedMessage("the program that owns a socket")}\n`);
  const [ownerHeading, owner] = options.has("p") ? ["PID/Program name    ", "-"] : ["", ""];

  const selection = describeSelection(options);
  let text = `Active Internet connections (${selection})\nProto Recv-Q Send-Q Local Address           Foreign Address         State       ${ownerHeading}\n`;
  text += rows.map((row) => `${row}${owner}\n`).join("");
  if (showsProtocol("x"))
    text += `Active UNIX domain sockets (${selection})\nProto RefCnt Flags       Type       State         I-Node Path\n`;
  return text;
});
