/** Runs CoreDNS in a pod with a custom Corefile. The cluster provides the DNS server; this file binds its ports. */

import type { PodNames } from "../../../containers/contract/index.js";
import type { Process, Program } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import { resolverConfig } from "../../lib/dns/resolver.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { serveHttp } from "../../lib/net/http-server.js";
import { acceptConnections } from "../../lib/net/listener.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { unsimulatedProgram } from "../base/missing-programs.js";

const PORT = 53;

/** The path in `-conf FILE` or `-conf=FILE`. */
function findCorefilePath(args: readonly string[]): string {
  const index = args.findIndex((word) => /^--?conf(=|$)/.test(word));
  if (index < 0) return "Corefile";
  const inlineValue = /=(.*)/s.exec(args[index])?.[1];
  return inlineValue ?? args[index + 1] ?? "";
}

const readTextFile = ({ files }: Process, path: string): string =>
  files.may(path, "read") ? Buffer.from(files.read(path)).toString() : "";

/** Serves DNS over UDP and TCP, and the server's HTTP pages. Returns a function that closes all ports. */
function listen(process: Process, { answer, accept, pages }: PodNames): () => void {
  const socket = process.machine.network.bind(PORT, (message, from) => {
    process.background(answer(message, from).then((reply) => reply && socket.send(reply, from.address, from.port)));
  });
  const closeTcp = acceptConnections(process, PORT, accept);

  const httpPorts = new Set(pages.map((page) => page.port));
  const httpCloseFunctions = [...httpPorts].map((port) =>
    serveHttp(process, port, ({ path }) => {
      const page = pages.find((candidate) => candidate.port === port && candidate.path === path);
      return page ? { body: page.text() } : { status: 404, body: "404 page not found\n" };
    }),
  );

  return () => {
    socket.close();
    closeTcp();
    for (const close of httpCloseFunctions) close();
  };
}

export const coredns: Program = async (process) => {
  const path = findCorefilePath(process.args);
  const corefile = readTextFile(process, path);
  const { serveNames } = process.machine.network;
  if (corefile === "" || !serveNames) return unsimulatedProgram(process);

  // Ignore write errors, because the process may have exited by the time a query is logged.
  const print = (line: string): void => void process.stdout.write(`${line}\n`).catch(() => {});
  const starting = serveNames({
    corefile,
    hosts: readTextFile(process, "/etc/hosts"),
    nameServers: resolverConfig(process.files).servers,
    env: Object.fromEntries(process.env),
    print,
  });
  const serverOrError = await process.awaitHost(starting);
  await process.turn();

  // If the Corefile uses something that mockube does not support, treat CoreDNS as not simulated instead of failing.
  if (serverOrError === undefined || (typeof serverOrError === "string" && serverOrError.includes("is not supported")))
    return unsimulatedProgram(process);
  if (typeof serverOrError === "string") return writeAndReturn(process.stdout, `${serverOrError}\n`, 1);

  await reportServer(process, {
    ignored: process.args.flatMap((word) => /^--?(?!conf\b)[a-z][\w.]*/.exec(word) ?? []),
    opensPorts: /^--?(?:dns\.port|p)$/,
    // DNS is served only on port 53, whichever ports the Corefile names.
    unservedPorts: corefile.match(/(?<=:)\d+/g)?.map(Number) ?? [],
    reads: [path],
  });
  const close = listen(process, serverOrError);
  const waitForStopSignal = trapStopSignals(process);
  await process.stdout.write(".:53\nCoreDNS-1.15.0\n");
  try {
    await waitForStopSignal();
    return 0;
  } finally {
    close();
  }
};
