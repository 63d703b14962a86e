/** Runs CoreDNS in a pod with a custom Corefile. The cluster provides the DNS server; this file binds its ports. */
import type { PodNames, Process, Program } from "../program.js";
import { acceptConnections } from "./listener.js";
import { trapStopSignals } from "./signals.js";
import { simulated } from "./simulated.js";
import { serveHttp } from "./web/http.js";

const PORT = 53;

/** The path in `-conf FILE` or `-conf=FILE`. */
function findCorefilePath(args: readonly string[]): string {
  const index = args.findIndex((word) => /^--?conf(=|$)/.test(word));
  return index < 0 ? "Corefile" : (/=(.*)/s.exec(args[index])?.[1] ?? args[index + 1] ?? "");
}

const readTextFile = ({ files }: Process, path: string): string =>
  files.may(path, "read") ? Buffer.from(files.read(path)).toString() : "";

function listen(process: Process, { answer, accept, pages }: PodNames): () => void {
  const socket = process.machine.network.bind(PORT, (message, from) => {
    process.background(answer(message, from).then((reply) => reply && socket.send(reply, from.address, from.port)));
  });
  const pagesByPort = new Map(pages.map((page) => [page.port, pages.filter(({ port }) => port === page.port)]));
  const closeFunctions = [
    () => socket.close(),
    acceptConnections(process, PORT, accept),
    ...[...pagesByPort].map(([port, portPages]) =>
      serveHttp(process, port, ({ path }) => {
        const page = portPages.find((candidate) => candidate.path === path);
        return page ? { body: page.text() } : { status: 404, body: "404 page not found\n" };
      }),
    ),
  ];
  return () => {
    for (const close of closeFunctions) close();
  };
}

export const coredns: Program = async (process) => {
  const corefile = readTextFile(process, findCorefilePath(process.args));
  const { serveNames } = process.machine.network;
  if (corefile === "" || !serveNames) return simulated(process);
  // Ignore write errors, because the process may have exited by the time a query is logged.
  const print = (line: string): void => void process.stdout.write(`${line}\n`).catch(() => {});
  // This returns a server or an error message. It is deliberately not wrapped in `process.until`, which would mark the
  // process as idle. While the process is busy, clients wait for it to open its ports.
  const serverOrError = await serveNames({
    corefile,
    hosts: readTextFile(process, "/etc/hosts"),
    env: Object.fromEntries(process.env),
    print,
  });
  await process.turn();
  // If the Corefile uses something that mockube does not support, treat CoreDNS as not simulated instead of failing.
  if (serverOrError === undefined || (typeof serverOrError === "string" && serverOrError.includes("is not supported")))
    return simulated(process);
  if (typeof serverOrError === "string") {
    await process.stdout.write(`${serverOrError}\n`);
    return 1;
  }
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
