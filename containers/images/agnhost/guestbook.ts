/**
 * A key-value store over HTTP. Replicas register with the primary, which forwards each write to them. `/guestbook` is
 * the frontend. Source: test/images/agnhost/guestbook.
 */
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../program.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, httpError, notFound } from "../go/web.js";
import { fetchText } from "../web/client.js";
import type { WebHandler, WebRequest, WebResponse } from "../web/http.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

const REGISTER_TIMEOUT_MS = 15_000;
const RETRY_INTERVAL_MS = 1000;

class GuestbookServer {
  private readonly backendPort: number;
  private readonly replicas: string[] = [];
  private readonly store = new Map<string, string>();

  constructor(backendPort: number) {
    this.backendPort = backendPort;
  }

  /** Registers with the primary server, and copies its data. Returns an exit code. */
  async registerWith(child: Process, primary: string): Promise<number> {
    const deadline = child.now() + REGISTER_TIMEOUT_MS;
    while (child.now() < deadline) {
      try {
        const target = `register?host=${child.machine.network.address}`;
        await writeKlog(child, `Registering to primary: ${primary}:${this.backendPort}/${target}`);
        const reply = await fetchText(child, primary, this.backendPort, `/${target}`);
        const { data } = JSON.parse(reply) as { data: Record<string, string> };
        for (const [key, value] of Object.entries(data)) this.store.set(key, value);
        await writeKlog(child, `Registered to node: ${primary}`);
        return 0;
      } catch (error) {
        if (error instanceof ProcessEnded) throw error;
        await writeKlog(child, `encountered error while registering to primary: ${error}. Retrying in 1s.`);
      }
      await child.sleep(RETRY_INTERVAL_MS);
    }
    await writeKlog(child, "Timed out while registering to primary.", "F");
    return 1;
  }

  async handle(child: Process, { path, query }: WebRequest): Promise<WebResponse> {
    const cmd = (query.get("cmd") ?? "").toLowerCase();
    const key = query.get("key") ?? "";
    const value = query.get("value") ?? "";
    if (path === "/register") return this.addReplica(child, query.get("host") ?? "");
    if (path === "/get") return this.get(child, key);
    if (path === "/set") return this.set(child, key, value);
    if (path === "/guestbook") return this.forwardToBackend(child, cmd, key, value);
    return notFound();
  }

  private async addReplica(child: Process, host: string): Promise<WebResponse> {
    await writeKlog(child, `GET /register?host=${host}`);
    this.replicas.push(host);
    await writeKlog(child, `Node '${host}' registered.`);
    return createTextResponse(marshalJson({ data: Object.fromEntries(this.store) }));
  }

  private async get(child: Process, key: string): Promise<WebResponse> {
    await writeKlog(child, `GET /get?key=${key}`);
    const data = key === "" ? Object.fromEntries(this.store) : (this.store.get(key) ?? "");
    return createTextResponse(marshalJson({ data }));
  }

  private async set(child: Process, key: string, value: string): Promise<WebResponse> {
    await writeKlog(child, `GET /set?key=${key}&value=${value}`);
    if (key === "") return httpError("cannot set with empty key.", 400);
    this.store.set(key, value);
    for (const replica of this.replicas)
      await fetchText(child, replica, this.backendPort, `/set?${new URLSearchParams({ key, value })}`);
    return createTextResponse(marshalJson({ message: "Updated" }));
  }

  private async forwardToBackend(child: Process, cmd: string, key: string, value: string): Promise<WebResponse> {
    await writeKlog(child, `GET /guestbook?cmd=${cmd}&key=${key}&value=${value}`);
    if (cmd !== "get" && cmd !== "set") return httpError(`unsupported cmd: '${cmd}'`, 400);
    if (cmd === "set" && key === "") return httpError("cannot set with empty key.", 400);
    try {
      const host = cmd === "get" ? "agnhost-replica" : "agnhost-primary";
      const target = `/${cmd}?${new URLSearchParams({ key, value })}`;
      return createTextResponse(await fetchText(child, host, this.backendPort, target));
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      return httpError(`encountered error: ${error}`, 417);
    }
  }
}

export const guestbook: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "http-port": "80", "backend-port": "6379", replicaof: "" });
  const server = new GuestbookServer(Number(flags["backend-port"]));
  if (flags.replicaof !== "") {
    const register = (child: Process): Promise<number> => server.registerWith(child, flags.replicaof);
    const registrationExitCode = process.run({ args: process.args, program: register }).exited;
    // A replica that fails to register stops its server.
    process.background(registrationExitCode.then((code) => code !== 0 && process.machine.signal(process.pid, "TERM")));
  }
  const handleRequest: WebHandler = (request, child) => server.handle(child, request);
  return serve(process, [[Number(flags["http-port"]), handleRequest]]);
};
