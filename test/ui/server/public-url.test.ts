import { once } from "node:events";
import { get } from "node:http";
import { afterAll, beforeAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { classCommand } from "../../../cli/commands/class/index.js";
import { type PageServer, startPageServer } from "../../../ui/server/server.js";
import type { PageSite } from "../../../ui/server/site.js";

const site: PageSite = { routes: { "GET lab": () => ({}) }, terminals: (socket) => socket.close() };
let server: PageServer;
beforeAll(async () => {
  server = await startPageServer("127.0.0.1", 0, () => site, new URL("https://class.example"));
});
afterAll(() => server.close());

it.each([
  { host: "class.example", origin: "https://class.example", isServed: true },
  { host: "127.0.0.1:6500", origin: "https://class.example", isServed: true },
  { host: "127.0.0.1:6500", origin: "http://127.0.0.1:6500", isServed: true },
  { host: "class.example", origin: "http://class.example", isServed: false },
  { host: "class.example", origin: "https://class.example:8443", isServed: false },
  { host: "class.example", origin: "https://other.example", isServed: false },
  { host: "class.example", origin: "null", isServed: false },
  { host: "other.example", origin: "http://other.example", isServed: false },
])("serves requests and terminals for $host from $origin: $isServed", async ({ isServed, ...headers }) => {
  const [response] = await once(get(`http://127.0.0.1:${server.port}/lab`, { headers }), "response");
  expect(response.resume().statusCode).toBe(isServed ? 200 : 403);

  const opened = once(new WebSocket(`ws://127.0.0.1:${server.port}/terminal`, ["mockube", "a"], { headers }), "open");
  if (isServed) await opened;
  else await expect(opened).rejects.toThrow("403");
});

it.each([
  ["class.example:8443", "must be a URL"],
  ["https://", "must be a URL"],
  ["https://class.example/k8s", "at the root"],
  ["https://ana:secret@class.example", "at the root"],
])("refuses --public-url %s", (url, message) => {
  const command = classCommand()
    .exitOverride()
    .configureOutput({ writeErr() {} });
  expect(() => command.parseOptions(["--public-url", url])).toThrow(message);
});
