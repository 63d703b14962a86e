/** `netstat`: lists the pod's listening ports. Source: busybox networking/netstat.c. */
import { notSimulatedMessage, warnOfIgnored } from "../../kernel/unsimulated.js";
import { printingProgram } from "../complain.js";
import { readOptions } from "../options.js";

export const netstat = printingProgram(async (process) => {
  const options = readOptions(process.args, "a,all l,listening t,tcp u,udp n,numeric e,extend p,programs W,wide wx");
  if (options.has("p")) await warnOfIgnored(process, ["-p"]);
  if (!options.has("l")) await process.stderr.write(`netstat: ${notSimulatedMessage("listing connections")}\n`);
  const showsListeners = options.has("l") || options.has("a");
  const showsAllProtocols = !["t", "u", "w", "x"].some((letter) => options.has(letter));
  const { tcp, udp } = await process.machine.network.ports();
  const line = (protocol: string, port: number, state: string): string =>
    `${protocol}        0      0 ${`0.0.0.0:${port}`.padEnd(23)} ${"0.0.0.0:*".padEnd(23)} ${state.padEnd(12)}\n`;
  const rows = [
    ...(showsAllProtocols || options.has("t") ? tcp.map((port) => line("tcp", port, "LISTEN")) : []),
    ...(showsAllProtocols || options.has("u") ? udp.map((port) => line("udp", port, "")) : []),
  ];
  const kind = options.has("a") ? "servers and established" : options.has("l") ? "only servers" : "w/o servers";
  const head = `Active Internet connections (${kind})\nProto Recv-Q Send-Q Local Address           Foreign Address         State       \n`;
  const unixSocketsHeader = `Active UNIX domain sockets (${kind})\nProto RefCnt Flags       Type       State         I-Node Path\n`;
  return `${head}${showsListeners ? rows.join("") : ""}${showsAllProtocols || options.has("x") ? unixSocketsHeader : ""}`;
});
