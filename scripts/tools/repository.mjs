// A Git repository with examples/statefulset, served over HTTP on loopback.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { EXAMPLE } from "./objects.mjs";

/** Answers with `git http-backend`, which is a CGI program. */
async function serveGit(harness, request, response) {
  const { pathname, search } = new URL(request.url, "http://localhost");
  const env = {
    ...harness.env,
    GIT_PROJECT_ROOT: harness.folder,
    GIT_HTTP_EXPORT_ALL: "1",
    REQUEST_METHOD: request.method,
    PATH_INFO: pathname,
    QUERY_STRING: search.slice(1),
    CONTENT_TYPE: request.headers["content-type"],
    HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
  };
  const git = spawn("git", ["http-backend"], { env });
  request.pipe(git.stdin.on("error", () => {}));
  const output = await buffer(git.stdout);
  const end = output.indexOf("\r\n\r\n");
  const { Status = "200", ...headers } = Object.fromEntries(
    Array.from(output.toString("latin1", 0, end).split("\r\n"), (line) => line.split(": ")),
  );
  response.writeHead(Number.parseInt(Status, 10), headers).end(output.subarray(end + 4));
}

/**
 * `url` is the address for a program that runs with `--network pod`. `commit` changes the number of replicas, and
 * returns the new revision.
 */
export async function openRepository(harness) {
  const git = (args) => harness.run(`git -C shop -c user.name=tools -c user.email=tools@example.com ${args}`);
  await harness.run("git init -q -b main shop");
  const server = createServer((request, response) => void serveGit(harness, request, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  harness.atEnd(() => server.close().closeAllConnections());
  async function commit(replicas) {
    harness.write("shop/web/web.yaml", readFileSync(EXAMPLE, "utf8").replace(/replicas: \d+/, `replicas: ${replicas}`));
    await git("add -A");
    await git(`commit -q --allow-empty -m replicas=${replicas}`);
    return (await git("rev-parse HEAD")).trim();
  }
  await commit(3);
  return { url: `http://host.mockube.internal:${server.address().port}/shop`, commit };
}
