import { mkdtempSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import Fastify from "fastify";
import { removeTreeSync } from "../../host/files/remove-tree.js";
import { generateCertificates } from "../../server/auth/ca.js";
import { defaultSqliteDriver } from "../../storage/sqlite/driver.js";

/**
 * Measures the ceiling, in a process of its own: Fastify over TLS with an SQLite insert, which is the cost of mockube's
 * two foundations without Kubernetes. A write inserts the bytes it gets and returns them; a get selects them; a list
 * joins them. Prints one line of JSON, { url, ca }, when it listens; ends on SIGTERM.
 */
const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-ceiling-"));
const db = defaultSqliteDriver().open(path.join(folder, "ceiling.db"));
db.pragma("locking_mode = EXCLUSIVE");
db.pragma("synchronous = NORMAL");
db.pragma("page_size = 8192");
db.pragma("journal_mode = WAL");
db.exec(
  "CREATE TABLE log (revision INTEGER PRIMARY KEY, key TEXT NOT NULL, value BLOB NOT NULL) STRICT; CREATE INDEX by_key ON log (key, revision)",
);
const insert = db.prepare("INSERT INTO log (key, value) VALUES (?, ?)");
const select = db.prepare("SELECT value FROM log WHERE key = ? ORDER BY revision DESC LIMIT 1").pluck();
const all = db.prepare("SELECT value FROM log WHERE key >= ? AND key < ?").pluck();

const { ca, server } = generateCertificates(["localhost"], ["127.0.0.1"], Date.now());
const app = Fastify({ https: server, forceCloseConnections: true });
app.removeAllContentTypeParsers();
app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
app.route({
  method: ["PUT", "POST", "PATCH", "DELETE"],
  url: "/*",
  handler: (request, reply) => {
    insert.run(request.url, (request.body as Buffer | undefined) ?? Buffer.alloc(0));
    reply.header("content-type", "application/json").send(request.body ?? "{}");
  },
});
app.get("/*", (request, reply) => {
  const path = request.url;
  const body = path.endsWith("/") ? Buffer.concat(all.all(path, `${path}\xff`) as Buffer[]) : select.get(path);
  reply.header("content-type", "application/json").send(body);
});
await app.listen({ host: "127.0.0.1", port: 0 });
const { port } = app.server.address() as { port: number };
process.stdout.write(`${JSON.stringify({ url: `https://127.0.0.1:${port}`, ca: ca.cert })}\n`);
process.once("SIGTERM", async () => {
  await app.close();
  db.close();
  removeTreeSync(folder);
});
