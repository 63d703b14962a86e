/**
 * The web frontend of Kubernetes' guestbook tutorial. It writes to the Redis leader and reads from the followers. The
 * real frontend is written in PHP.
 */
import type { Process, Program } from "../../kernel/program.js";
import { sizeOf } from "../../lib/net/http-body.js";
import { serveUntilStopped, type WebRequest, type WebResponse } from "../../lib/net/http-server.js";
import { accessLine } from "../nginx/messages.js";
import { RedisClient, RedisConnectionError } from "./client.js";

const PAGE = `<!DOCTYPE html>
<html>
<head><title>Guestbook</title></head>
<body>
<h1>Guestbook</h1>
<form><input name="message" placeholder="Messages" autofocus> <button>Submit</button></form>
<ul></ul>
<script>
const [form, list] = [document.querySelector("form"), document.querySelector("ul")];
let messages = "";
const ask = async (query) => (await fetch("guestbook.php?" + new URLSearchParams(query))).json();
const show = () => list.replaceChildren(...messages.split(",").filter(Boolean).map((text) => Object.assign(document.createElement("li"), { textContent: text })));
form.onsubmit = async (event) => {
  event.preventDefault();
  messages += "," + form.message.value;
  form.reset();
  show();
  await ask({ cmd: "set", key: "messages", value: messages });
};
ask({ cmd: "get", key: "messages" }).then(({ data }) => { messages = data; show(); });
</script>
</body>
</html>
`;

/** Returns a Service's host: `<NAME>_SERVICE_HOST` if `GET_HOSTS_FROM` is `env`, and otherwise the Service's name. */
export function hostOf({ env }: Process, name: string): string {
  if (env.get("GET_HOSTS_FROM") !== "env") return name;
  return env.get(`${name.toUpperCase().replaceAll("-", "_")}_SERVICE_HOST`) || name;
}

async function queryRedis(process: Process, name: string, words: readonly string[]): Promise<string> {
  const client = new RedisClient(process, { host: hostOf(process, name), port: 6379, db: 0 });
  try {
    await client.ensureConnected();
    // The Redis client represents bytes as latin1 strings, so convert from and to UTF-8.
    const reply = await client.request(words.map((word) => Buffer.from(word).toString("latin1")));
    client.reportCommand(words, reply);
    return typeof reply === "string" ? Buffer.from(reply, "latin1").toString() : "";
  } finally {
    client.close();
  }
}

async function handleRequest({ path, query }: WebRequest, process: Process): Promise<WebResponse> {
  const html = { "Content-Type": "text/html" };
  if (path === "/" || path === "/index.html") return { headers: html, body: PAGE };
  if (path !== "/guestbook.php") return { status: 404, headers: html, body: "Not Found\n" };

  const json = { "Content-Type": "application/json" };
  const key = query.get("key") ?? "";
  const value = query.get("value") ?? "";
  try {
    if (query.get("cmd") === "set") {
      await queryRedis(process, "redis-leader", ["SET", key, value]);
      return { headers: json, body: JSON.stringify({ message: "Updated" }) };
    }
    const data = await queryRedis(process, "redis-follower", ["GET", key]);
    return { headers: json, body: JSON.stringify({ data }) };
  } catch (error) {
    if (!(error instanceof RedisConnectionError)) throw error;
    return { status: 500, headers: html, body: `Fatal error: Uncaught exception: ${error.message}` };
  }
}

export const frontend: Program = (process) =>
  serveUntilStopped(process, 80, async (request, child) => {
    const reply = await handleRequest(request, child);
    const { referer = "-", "user-agent": agent = "-" } = request.headers;
    const line = accessLine(request, child.now(), reply.status ?? 200, sizeOf(reply.body ?? ""));
    await process.stdout.write(`${line} "${referer}" "${agent}"\n`);
    return reply;
  });
