/**
 * A server that sends requests to the other pods of its Service, and counts the requests that it receives from each.
 * Source: test/images/agnhost/nettest.
 */
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../program.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse } from "../go/web.js";
import { trapStopSignals } from "../signals.js";
import { fetchPage } from "../web/client.js";
import type { WebHandler, WebResponse } from "../web/http.js";
import type { AgnhostCommand } from "./servers.js";
import { fetchFromApi } from "./service-account.js";
import { serve } from "./serving.js";

const FLAGS = { port: 8080, peers: 8, service: "nettest", namespace: "default", "delay-shutdown": 0 };
const PAUSE_MS = 5000;
const TIMEOUT_MS = 300_000;
const ROUNDS = 15;
const MAX_LOG_LINES = 500;

/** The state that `/read` returns. To match Go's JSON, the fields keep this order and empty collections are null. */
interface NettestState {
  readonly Hostname: string;
  Sent: Record<string, number> | null;
  Received: Record<string, number> | null;
  Errors: string[] | null;
  Log: string[] | null;
  StillContactingPeers: boolean;
}

interface Endpoints {
  readonly subsets?: readonly {
    readonly addresses?: readonly { readonly ip: string }[];
    readonly ports?: readonly { readonly port: number }[];
  }[];
}

const increment = (counts: Record<string, number> | null, name: string): Record<string, number> => ({
  ...counts,
  [name]: (counts?.[name] ?? 0) + 1,
});
const sizeOf = (counts: object | null): number => Object.keys(counts ?? {}).length;

function appendLog(state: NettestState, text: string): void {
  state.Log = [...(state.Log ?? []), text].slice(-MAX_LOG_LINES);
}

function recordError(state: NettestState, text: string): void {
  state.Errors = [...(state.Errors ?? []), text];
}

/** Returns the URLs of the Service's endpoints. */
async function findPeers(
  process: Process,
  state: NettestState,
  { service, namespace }: typeof FLAGS,
): Promise<readonly string[]> {
  try {
    const { status, text } = await fetchFromApi(process, `/api/v1/namespaces/${namespace}/endpoints/${service}`);
    if (status !== 200) throw new Error((JSON.parse(text) as { message: string }).message);
    const { subsets = [] } = JSON.parse(text) as Endpoints;
    return subsets.flatMap(({ addresses = [], ports = [] }) =>
      addresses.flatMap(({ ip }) => ports.map(({ port }) => `http://${ip}:${port}`)),
    );
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    appendLog(state, `Unable to read the endpoints for ${namespace}/${service}: ${(error as Error).message}.`);
    return [];
  }
}

async function contactPeer(process: Process, state: NettestState, peer: string): Promise<void> {
  appendLog(state, `Attempting to contact ${peer}`);
  try {
    const { text } = await fetchPage(process, new URL(`${peer}/write`), {
      body: Buffer.from(marshalJson({ Dest: peer, Source: state.Hostname })),
    });
    state.Sent = increment(state.Sent, (JSON.parse(text) as { Hostname: string }).Hostname);
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    appendLog(state, `Warning: unable to contact the endpoint "${peer}": ${(error as Error).message}`);
  }
}

/** Waits until the Service has `peers` endpoints or the timeout passes, then writes to each endpoint `ROUNDS` times. */
async function contactOthers(process: Process, state: NettestState, flags: typeof FLAGS): Promise<void> {
  const { peers, service, namespace } = flags;
  const startedAt = process.now();
  while (process.now() - startedAt < TIMEOUT_MS) {
    const found = await findPeers(process, state, flags);
    if (found.length >= peers) break;
    appendLog(
      state,
      `${namespace}/${service} has ${found.length} endpoints ([${found.join(" ")}]), which is less than ${peers} as expected. Waiting for all endpoints to come up.`,
    );
    await process.sleep(PAUSE_MS);
  }

  for (let i = 0; i < ROUNDS; i++) {
    for (const peer of await findPeers(process, state, flags)) await contactPeer(process, state, peer);
    await process.sleep(PAUSE_MS);
  }
  state.StillContactingPeers = false;
}

function testStatus(state: NettestState, expectedPeers: number): string {
  if (sizeOf(state.Sent) >= expectedPeers && sizeOf(state.Received) >= expectedPeers) return "pass";
  return state.StillContactingPeers ? "running" : "fail";
}

/** Counts a request from a peer. */
function handleWrite(state: NettestState, body: Buffer): WebResponse {
  let source: unknown;
  try {
    source = (JSON.parse(body.toString()) as { Source?: unknown } | null)?.Source;
  } catch (error) {
    recordError(state, (error as Error).message);
  }
  if (typeof source === "string" && source !== "") state.Received = increment(state.Received, source);
  else recordError(state, `${state.Hostname}: Got request with no source`);
  return createTextResponse(`${marshalJson({ Hostname: state.Hostname })}\n`);
}

export const nettest: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, FLAGS);
  const state: NettestState = {
    Hostname: process.machine.hostname,
    Sent: null,
    Received: null,
    Errors: null,
    Log: null,
    StillContactingPeers: true,
  };

  let quit = (_: number): void => {};
  const quitRequested = new Promise<number>((resolve) => (quit = resolve));
  const handleRequest: WebHandler = ({ path, body }) => {
    if (path === "/quit") {
      quit(0);
      return createTextResponse("");
    }
    if (path === "/read") return createTextResponse(JSON.stringify(state, null, "\t"));
    if (path === "/status") return createTextResponse(testStatus(state, flags.peers));
    if (path === "/write") return handleWrite(state, body);
    return createTextResponse("404 page not found\n", 404);
  };
  const waitForShutdown = async (): Promise<number> => {
    await trapStopSignals(process)();
    const seconds = flags["delay-shutdown"];
    if (seconds <= 0) return 2;
    await writeKlog(process, `Sleeping ${seconds} seconds before exit ...`);
    await process.sleep(seconds * 1000);
    return 0;
  };

  // Contact the peers in the background, ignoring the rejection when the process ends.
  contactOthers(process, state, flags).catch(() => {});
  return serve(process, [[flags.port, handleRequest]], () => Promise.race([quitRequested, waitForShutdown()]));
};
