// A server for the containers of a mapped image. It listens on $PORT, and reports what it sees.
import { createServer, get } from "node:http";
import { hostname } from "node:os";

const { PORT = "8080", BIND = "0.0.0.0", ON_TERM } = process.env;
const instance = crypto.randomUUID();

process.on("SIGTERM", () => ON_TERM === "ignore" || process.exit(Number(ON_TERM ?? 0)));
process.on("SIGHUP", () => console.log("reloading"));

createServer((request, response) => {
  const target = new URL(request.url, "http://server").searchParams.get("get");
  if (target) {
    get(target, { agent: false }, (reply) => reply.pipe(response)).on("error", () => response.end('"failed"'));
    return;
  }
  const { remoteAddress: client, localAddress: address } = request.socket;
  response.end(JSON.stringify({ instance, host: hostname(), port: PORT, client, address }));
}).listen(Number(PORT), BIND, () => console.log(`${process.env.HOSTNAME} listens with [${process.argv.slice(2)}]`));
