import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import WebSocket from "ws";
import { MAX_INPUT_BYTES, type TerminalMessage } from "../../../ui/protocol/terminal.js";
import { createSiteLookup, type PageServer, startPageServer } from "../../../ui/server/server.js";
import { createTerminalHandler } from "../../../ui/server/terminal.js";
import { waitFor } from "../../support/wait-for.js";

let pages: PageServer;
let base: string;

beforeAll(async () => {
  const terminals = await createTerminalHandler(
    { argv: ["sh"], env: { ...process.env, PS1: "$ ", UNSET: undefined } },
    tmpdir(),
  );
  if (typeof terminals === "string") throw new Error(`this machine has no terminals: ${terminals}`);
  const find = createSiteLookup([
    ["own", () => ({ routes: {}, terminals })],
    ["visitor", () => ({ routes: {} })],
  ]);
  pages = await startPageServer("127.0.0.1", 0, find);
  base = `127.0.0.1:${pages.port}`;
});
afterAll(() => pages.close());

const connect = (token: string, origin = `http://${base}`, route = "/terminal"): WebSocket =>
  new WebSocket(`ws://${base}${route}`, ["mockube", token], { origin });

const say = (socket: WebSocket, message: TerminalMessage): void => socket.send(JSON.stringify(message));
/** Collects the shell's output. While `isSlow` returns true, it is not acknowledged. */
function reading(socket: WebSocket, isSlow: () => boolean = () => false): () => string {
  let text = "";
  let unread = 0;
  socket.on("message", (piece) => {
    text += String(piece);
    unread += String(piece).length;
    if (isSlow()) return;
    say(socket, { read: unread });
    unread = 0;
  });
  return () => text;
}

async function openShell(keys: string, ready: string) {
  const socket = connect("own");
  onTestFinished(() => socket.terminate());
  const text = reading(socket);
  await once(socket, "open");
  say(socket, { keys });
  await waitFor(() => expect(text()).toContain(ready));
  return { socket, text };
}
const LINE = "# one line of a long manifest\n";

describe("the terminal of the page", () => {
  it("leaves out variables that have no value", async () => {
    const { text } = await openShell("printenv UNSET; echo status-$?; echo end-$((6 * 7))\r", "end-42");
    expect(text()).toContain("status-1");
  });
  it("delivers a long paste completely and in order", async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "paste-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const { socket, text } = await openShell(`echo go-$((6 * 7)); cat >${folder}/file; echo end-$?\r`, "go-42");
    const pasted = Array.from({ length: 30_000 }, (_, i) => `줄 ${i}\n`).join("");
    say(socket, { keys: `${pasted}\x04` });
    await waitFor(() => expect(text()).toContain("end-0"));
    expect(readFileSync(path.join(folder, "file"), "utf8")).toBe(pasted);
  });
  it("bounds the input that no program reads, serves others meanwhile, and lets Ctrl-C discard it", async () => {
    const { socket, text } = await openShell("sh -c 'echo go-$((6 * 7)); exec sleep 600'\r", "go-42");
    const refused = new Promise((resolve) => socket.on("message", (_, isBinary) => isBinary && resolve(true)));
    for (let i = 0; i < 2; i++) say(socket, { keys: LINE.repeat(30_000) });
    await refused;
    await openShell("echo other-$((6 * 7))\r", "other-42");
    say(socket, { keys: "\x03" });
    await waitFor(() => expect(text()).toMatch(/\$ $/));
    say(socket, { keys: "echo end-$((6 * 7))\r" });
    await waitFor(() => expect(text()).toContain("end-42"));
  });
  it("kills a shell that ignores the hang-up signal", async () => {
    const { socket, text } = await openShell("trap '' HUP; echo pid=$$ go-$((6 * 7))\r", "go-42");
    const pid = Number(/pid=(\d+)/.exec(text())?.[1]);
    socket.close();
    await waitFor(() => expect(() => process.kill(pid, 0)).toThrow("ESRCH"));
  });
  it("runs a shell with the requested window size", async () => {
    const socket = connect("own");
    const text = reading(socket);
    await new Promise((resolve) => socket.once("open", resolve));
    say(socket, { columns: 123, rows: 45 });
    say(socket, { keys: "stty size\r" });
    await waitFor(() => expect(text()).toContain("45 123"));
    say(socket, { keys: "exit\r" });
    await new Promise((resolve) => socket.once("close", resolve));
  });
  it("delivers long output completely and in order", async () => {
    const socket = connect("own");
    const text = reading(socket);
    await new Promise((resolve) => socket.once("open", resolve));
    say(socket, { keys: "echo; seq 1 200000\r" });
    await waitFor(() => expect(text().slice(-20)).toContain("\n200000\r\n"));
    socket.close();
    const lines = text().split(/\r?\n/);
    const first = lines.indexOf("1");
    expect(lines.slice(first, first + 200_000)).toEqual(Array.from({ length: 200_000 }, (_, i) => String(i + 1)));
  });
  it("applies backpressure for a slow page, so that Ctrl-C takes effect quickly", async () => {
    const socket = connect("own");
    let isSlow = true;
    const text = reading(socket, () => isSlow);
    await new Promise((resolve) => socket.once("open", resolve));
    say(socket, { keys: "yes\r" });
    await waitFor(() => expect(text().length).toBeGreaterThan(128 * 1024));
    isSlow = false;
    say(socket, { keys: "\x03echo stopped-$((6 * 7))\r" });
    say(socket, { read: text().length });
    await waitFor(() => expect(text()).toContain("stopped-42"));
    expect(text().length).toBeLessThan(2 * 1024 * 1024);
    socket.close();
  });
  it("rejects a Host header that is not a name of this machine", async () => {
    const under = (host: string): WebSocket =>
      new WebSocket(`ws://${base}/terminal`, ["mockube", "own"], { origin: `http://${host}`, headers: { host } });
    const socket = under(hostname());
    await once(socket, "open");
    socket.close();
    const [error] = await once(under("elsewhere.example"), "error");
    expect(error).toMatchObject({ message: "Unexpected server response: 403" });
  });
  it("kills its processes when the WebSocket closes", async () => {
    const socket = connect("own");
    const text = reading(socket);
    await new Promise((resolve) => socket.once("open", resolve));
    say(socket, { keys: 'sh -c "echo pid=\\$\\$; exec sleep 600"\r' });
    const pid = await waitFor(() => Number(/pid=(\d+)/.exec(text())?.[1] ?? expect.fail("no pid yet")));
    socket.close();
    await waitFor(() => expect(() => process.kill(pid, 0)).toThrow("ESRCH"));
  });
  it.each([
    ["invalid JSON", "{"],
    ["an unknown message", "null"],
    ["an invalid size", '{"columns":0,"rows":-1}'],
    ["an oversized message", JSON.stringify({ keys: "x".repeat(8 * MAX_INPUT_BYTES) })],
    ["keys that are no text", '{"keys":{"length":1e9}}'],
  ])("closes on %s, and accepts a new connection", async (_, message) => {
    const socket = connect("own");
    await new Promise((resolve) => socket.once("open", resolve));
    socket.send(message);
    await new Promise((resolve) => socket.once("close", resolve));
    const next = connect("own");
    const text = reading(next);
    await new Promise((resolve) => next.once("open", resolve));
    say(next, { keys: "echo $((6 * 7))\r" });
    await waitFor(() => expect(text()).toContain("42"));
    next.close();
  });
  it.each([
    ["with a wrong token", () => connect("guessed")],
    ["with a visitor's token", () => connect("visitor")],
    ["from another origin", () => connect("own", "http://elsewhere.example")],
    ["at another path", () => connect("own", undefined, "/film")],
  ])("rejects a connection %s with 403", async (_, open) => {
    const error = await new Promise<Error>((resolve) => open().once("error", resolve));
    expect(error.message).toContain("403");
  });
});
