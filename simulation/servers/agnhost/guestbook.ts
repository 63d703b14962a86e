/**
 * An in-memory store of strings over HTTP. The same program is the primary, a replica and the frontend. Source:
 * test/images/agnhost/guestbook.
 */
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import type { WebHandler, WebResponse } from "../../lib/net/http-server.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, httpError, notFound } from "../go/web.js";
import { fetchText } from "../web/client.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

const SUBSCRIBE_TIMEOUT_MS = 15_000;
const EMPTY_KEY_ERROR = "cannot set with empty key.";

/** The Service to which the frontend sends each command. */
const SERVICES = new Map([
  ["get", "agnhost-replica"],
  ["set", "agnhost-primary"],
]);

interface GuestbookState {
  readonly entries: Map<string, string>;
  /** The hosts that get a copy of each write. */
  readonly subscribers: string[];
  /** The port of all outgoing requests. */
  readonly backendPort: number;
}

type GuestbookQuery = Readonly<Record<"cmd" | "key" | "value" | "host", string>>;

interface GuestbookRoute {
  readonly logged: readonly (keyof GuestbookQuery)[];
  respond(query: GuestbookQuery, state: GuestbookState, process: Process): WebResponse | Promise<WebResponse>;
}

const jsonResponse = (body: object): WebResponse => createTextResponse(marshalJson(body));

const ROUTES: Readonly<Record<string, GuestbookRoute>> = {
  "/get": {
    logged: ["key"],
    respond: ({ key }, { entries }) =>
      jsonResponse({ data: key === "" ? Object.fromEntries(entries) : (entries.get(key) ?? "") }),
  },
  "/set": {
    logged: ["key", "value"],
    async respond({ key, value }, { entries, subscribers, backendPort }, process) {
      if (key === "") return httpError(EMPTY_KEY_ERROR, 400);
      entries.set(key, value);
      const target = `/set?${new URLSearchParams({ key, value })}`;
      for (const host of subscribers) await fetchText(process, host, backendPort, target);
      return jsonResponse({ message: "Updated" });
    },
  },
  "/register": {
    logged: ["host"],
    async respond({ host }, { entries, subscribers }, process) {
      subscribers.push(host);
      await writeKlog(process, `Node '${host}' registered.`);
      return jsonResponse({ data: Object.fromEntries(entries) });
    },
  },
  "/guestbook": {
    logged: ["cmd", "key", "value"],
    async respond({ cmd, key, value }, { backendPort }, process) {
      const service = SERVICES.get(cmd);
      if (!service) return httpError(`unsupported cmd: '${cmd}'`, 400);
      if (cmd === "set" && key === "") return httpError(EMPTY_KEY_ERROR, 400);
      const target = `/${cmd}?${new URLSearchParams({ key, value })}`;
      try {
        return createTextResponse(await fetchText(process, service, backendPort, target));
      } catch (error) {
        if (error instanceof ProcessEnded) throw error;
        return httpError(`encountered error: ${String(error)}`, 417);
      }
    },
  },
};

function createHandler(state: GuestbookState): WebHandler {
  return async (request, process) => {
    if (!Object.hasOwn(ROUTES, request.path)) return notFound();
    const route = ROUTES[request.path];
    const read = (name: string): string => request.query.get(name) ?? "";
    const query = { cmd: read("cmd").toLowerCase(), key: read("key"), value: read("value"), host: read("host") };
    const logged = route.logged.map((name) => `${name}=${query[name]}`);
    await writeKlog(process, `GET ${request.path}?${logged.join("&")}`);
    return route.respond(query, state, process);
  };
}

/** Subscribes to the primary's writes, and copies its entries. Returns false if that keeps failing. */
async function subscribe(process: Process, primary: string, state: GuestbookState): Promise<boolean> {
  const target = `/register?host=${process.machine.network.address}`;
  const deadline = process.now() + SUBSCRIBE_TIMEOUT_MS;
  while (process.now() < deadline) {
    await writeKlog(process, `Registering to primary: ${primary}:${state.backendPort}${target}`);
    try {
      const text = await fetchText(process, primary, state.backendPort, target);
      const { data } = JSON.parse(text) as { data: Record<string, string> };
      for (const [key, value] of Object.entries(data)) state.entries.set(key, value);
      await writeKlog(process, `Registered to node: ${primary}`);
      return true;
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      await writeKlog(process, `encountered error while registering to primary: ${String(error)}. Retrying in 1s.`);
      await process.sleep(1000);
    }
  }
  return false;
}

export const guestbook: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "http-port": "80", "backend-port": "6379", replicaof: "" });
  const state: GuestbookState = { entries: new Map(), subscribers: [], backendPort: Number(flags["backend-port"]) };

  const subscribeOrStop = async (child: Process): Promise<number> => {
    if (await subscribe(child, flags.replicaof, state)) return 0;
    await writeKlog(child, "Timed out while registering to primary.", "F");
    process.machine.signal(process.pid, "TERM");
    return 1;
  };
  if (flags.replicaof !== "") process.run({ args: process.args, program: subscribeOrStop });
  return serve(process, [[Number(flags["http-port"]), createHandler(state)]]);
};
