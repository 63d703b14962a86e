// Stands for an operator. It answers with what it finds around it: `/self`, `/file?PATH`, `/get?URL`, and `/exit?CODE`
// ends it.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import os from "node:os";
import { text } from "node:stream/consumers";

const { env } = process;
const account = `${env.ROOTED ? env.MOCKUBE_ROOT : ""}/var/run/secrets/kubernetes.io/serviceaccount`;

function get(url) {
  const login = url.startsWith("https")
    ? {
        ca: readFileSync(`${account}/ca.crt`),
        headers: { authorization: `Bearer ${readFileSync(`${account}/token`)}` },
      }
    : {};
  return new Promise((resolve, reject) =>
    (login.ca ? https : http).get(url, login, (answer) => resolve(text(answer))).on("error", reject),
  );
}

const ROUTES = {
  "/ready": () => "ok",
  "/self": () =>
    JSON.stringify({
      args: process.argv.slice(2),
      env,
      cwd: process.cwd(),
      hostname: os.hostname(),
      uid: process.getuid(),
    }),
  "/file": (path) => readFileSync(path),
  "/get": get,
  "/api": (path) => get(`https://${env.KUBERNETES_SERVICE_HOST}:${env.KUBERNETES_SERVICE_PORT}${path}`),
  "/exit": (code) => process.exit(Number(code)),
};

async function answer(request, response) {
  const [path, query] = request.url.split("?");
  if (env.BROKEN) response.statusCode = 500;
  response.end(await (async () => ROUTES[path](query))().catch((error) => error.code));
}

async function review(request, response) {
  const { apiVersion, kind, request: asked } = JSON.parse(await text(request));
  response.setHeader("content-type", "application/json");
  response.end(
    JSON.stringify({
      apiVersion,
      kind,
      response: { uid: asked.uid, allowed: false, status: { message: `${env.POD} says no` } },
    }),
  );
}

// it takes a moment, so that a process which is killed at once does not get that far
process.on("SIGTERM", () =>
  execFile("true", () => process.stdout.write(`${env.POD} has cleaned up\n`, () => process.exit(0))),
);
if (env.PORT === "80") http.createServer(answer).listen(81, "127.0.0.1");
const certificate = { cert: readFileSync(`${env.CERTS}/tls.crt`), key: readFileSync(`${env.CERTS}/tls.key`) };
https.createServer(certificate, review).listen(Number(env.HOOK_PORT), () => {
  http.createServer(answer).listen(Number(env.PORT), () => console.log(`${env.POD} listens`));
});
