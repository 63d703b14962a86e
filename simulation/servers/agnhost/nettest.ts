/**
 * `agnhost nettest`, with which the pods of a Service test that they can reach each other.
 * Source: test/images/agnhost/nettest.
 */
import type { Endpoints } from "../../../api/kinds/schema/api/core.v1.js";
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import type { WebHandler } from "../../lib/net/http-server.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, notFound } from "../go/web.js";
import { fetchPage } from "../web/client.js";
import { NettestReport } from "./nettest-report.js";
import type { AgnhostCommand } from "./servers.js";
import { fetchFromApi } from "./service-account.js";
import { serve, UNHANDLED_SIGNAL_CODE } from "./serving.js";

const FLAGS = { port: 8080, peers: 8, service: "nettest", namespace: "default", "delay-shutdown": 0 };
const ROUNDS = 15;
const PAUSE_MS = 5000;
const DISCOVERY_TIMEOUT_MS = 300_000;

interface NettestRun {
  readonly process: Process;
  readonly flags: Readonly<typeof FLAGS>;
  readonly report: NettestReport;
}

const urlsOf = ({ subsets }: Endpoints): string[] =>
  (subsets ?? []).flatMap(({ addresses, ports }) =>
    (addresses ?? []).flatMap(({ ip }) => (ports ?? []).map(({ port }) => `http://${ip}:${port}`)),
  );

/** Returns the URLs of the Service's endpoints, or none if they cannot be read. */
async function readPeerUrls({ process, flags: { namespace, service }, report }: NettestRun): Promise<string[]> {
  try {
    const { status, text } = await fetchFromApi(process, `/api/v1/namespaces/${namespace}/endpoints/${service}`);
    const body = JSON.parse(text) as Endpoints & { message?: string };
    if (status !== 200) throw new Error(body.message);
    return urlsOf(body);
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    report.log(`Unable to read the endpoints for ${namespace}/${service}: ${(error as Error).message}.`);
    return [];
  }
}

async function greetPeer({ process, report }: NettestRun, url: string): Promise<void> {
  report.log(`Attempting to contact ${url}`);
  const body = Buffer.from(marshalJson({ Dest: url, Source: report.hostname }));
  try {
    const { text } = await fetchPage(process, new URL(`${url}/write`), { body });
    report.addAnswer(text);
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    report.log(`Warning: unable to contact the endpoint "${url}": ${(error as Error).message}`);
  }
}

/** Waits until the Service has enough endpoints. After the timeout, the test goes on with those that it has. */
async function waitForPeers(run: NettestRun): Promise<void> {
  const { process, flags, report } = run;
  const deadline = process.now() + DISCOVERY_TIMEOUT_MS;
  while (process.now() < deadline) {
    const urls = await readPeerUrls(run);
    if (urls.length >= flags.peers) return;
    const found = `${flags.namespace}/${flags.service} has ${urls.length} endpoints ([${urls.join(" ")}])`;
    report.log(`${found}, which is less than ${flags.peers} as expected. Waiting for all endpoints to come up.`);
    await process.sleep(PAUSE_MS);
  }
}

/** The rounds continue after a pass, because other pods may still need to hear from this one. */
async function sendTraffic(run: NettestRun): Promise<void> {
  await waitForPeers(run);
  for (let round = 0; round < ROUNDS; round++) {
    for (const url of await readPeerUrls(run)) await greetPeer(run, url);
    await run.process.sleep(PAUSE_MS);
  }
  run.report.isFinished = true;
}

function createHandler({ flags, report }: NettestRun, exit: (code: number) => void): WebHandler {
  return ({ path, body }) => {
    switch (path) {
      case "/write":
        report.addRequest(body.toString());
        return createTextResponse(`${marshalJson({ Hostname: report.hostname })}\n`);
      case "/read":
        return createTextResponse(report.format());
      case "/status":
        return createTextResponse(report.verdict(flags.peers));
      case "/quit":
        exit(0);
        return createTextResponse("");
      default:
        return notFound();
    }
  };
}

/** Waits for a stop signal and then for the delay. Returns the exit code. */
async function waitForShutdown(process: Process, delaySeconds: number): Promise<number> {
  const nextStopSignal = trapStopSignals(process);
  await nextStopSignal();
  if (delaySeconds <= 0) return UNHANDLED_SIGNAL_CODE;
  await writeKlog(process, `Sleeping ${delaySeconds} seconds before exit ...`);
  await process.sleep(delaySeconds * 1000);
  return 0;
}

export const nettest: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, FLAGS);
  const run: NettestRun = { process, flags, report: new NettestReport(process.machine.hostname) };
  const { promise: exitCode, resolve: exit } = Promise.withResolvers<number>();

  return serve(process, [[flags.port, createHandler(run, exit)]], () => {
    process.background(waitForShutdown(process, flags["delay-shutdown"]).then(exit));
    // A process counts as busy from each wake-up until its next wait, so the traffic must end with one.
    process.background(sendTraffic(run).then(() => process.until(exitCode)));
    return process.until(exitCode);
  });
};
