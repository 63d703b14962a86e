/**
 * A key-value store over HTTP. Replicas register with the primary, which forwards each write to them. `/guestbook` is
 * the frontend. Source: test/images/agnhost/guestbook.
 */
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../program.js";
import { readFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { log } from "../go/log.js";
import { createTextResponse, httpError, notFound } from "../go/web.js";
import { fetchText } from "../web/client.js";
import type { WebHandler } from "../web/http.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

const REGISTER_TIMEOUT_MS = 15_000;
const RETRY_INTERVAL_MS = 1000;

export const guestbook: AgnhostCommand = async (process, args) => {
  const { flags } = readFlags(args, { "http-port": "80", "backend-port": "6379", replicaof: "" });
  const backendPort = Number(flags["backend-port"]);
  const replicas: string[] = [];
  const store = new Map<string, string>();
  const fetchFromBackend = (child: Process, host: string, target: string): Promise<string> =>
    fetchText(child, host, backendPort, target);

  /** Registers with the primary server, and copies its data. */
  const register = async (child: Process): Promise<number> => {
    const primary = flags.replicaof;
    for (
      const deadline = child.now() + REGISTER_TIMEOUT_MS;
      child.now() < deadline;
      await child.sleep(RETRY_INTERVAL_MS)
    )
      try {
        const target = `register?host=${child.machine.network.address}`;
        await log(child, `Registering to primary: ${primary}:${backendPort}/${target}`);
        const { data } = JSON.parse(await fetchFromBackend(child, primary, `/${target}`)) as {
          data: Record<string, string>;
        };
        for (const [key, value] of Object.entries(data)) store.set(key, value);
        await log(child, `Registered to node: ${primary}`);
        return 0;
      } catch (error) {
        if (error instanceof ProcessEnded) throw error;
        await log(child, `encountered error while registering to primary: ${error}. Retrying in 1s.`);
      }
    await log(child, "Timed out while registering to primary.", "F");
    return 1;
  };

  const handleRequest: WebHandler = async ({ path, query }, child) => {
    const cmd = (query.get("cmd") ?? "").toLowerCase();
    const key = query.get("key") ?? "";
    const value = query.get("value") ?? "";
    if (path === "/register") {
      const host = query.get("host") ?? "";
      await log(child, `GET /register?host=${host}`);
      replicas.push(host);
      await log(child, `Node '${host}' registered.`);
      return createTextResponse(marshalJson({ data: Object.fromEntries(store) }));
    }
    if (path === "/get") {
      await log(child, `GET /get?key=${key}`);
      return createTextResponse(marshalJson({ data: key === "" ? Object.fromEntries(store) : (store.get(key) ?? "") }));
    }
    if (path === "/set") {
      await log(child, `GET /set?key=${key}&value=${value}`);
      if (key === "") return httpError("cannot set with empty key.", 400);
      store.set(key, value);
      for (const replica of replicas)
        await fetchFromBackend(child, replica, `/set?${new URLSearchParams({ key, value })}`);
      return createTextResponse(marshalJson({ message: "Updated" }));
    }
    if (path !== "/guestbook") return notFound();
    await log(child, `GET /guestbook?cmd=${cmd}&key=${key}&value=${value}`);
    if (cmd !== "get" && cmd !== "set") return httpError(`unsupported cmd: '${cmd}'`, 400);
    if (cmd === "set" && key === "") return httpError("cannot set with empty key.", 400);
    try {
      return createTextResponse(
        await fetchFromBackend(
          child,
          cmd === "get" ? "agnhost-replica" : "agnhost-primary",
          `/${cmd}?${new URLSearchParams({ key, value })}`,
        ),
      );
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      return httpError(`encountered error: ${error}`, 417);
    }
  };
  if (flags.replicaof !== "") {
    const registrationExitCode = process.run({ args: process.args, program: register }).exited;
    // A replica that fails to register stops its server.
    process.background(registrationExitCode.then((code) => code !== 0 && process.machine.signal(process.pid, "TERM")));
  }
  return serve(process, [[Number(flags["http-port"]), handleRequest]]);
};
