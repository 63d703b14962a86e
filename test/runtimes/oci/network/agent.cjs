// The servers and the client of a real peer. It runs in the pod's network namespace, because BusyBox has no UDP.
const dgram = require("node:dgram");
const net = require("node:net");

const [name, ...ports] = process.argv.slice(2);
const ERRORS = { ECONNREFUSED: "refused", EHOSTUNREACH: "unreachable" };
// A reused port would continue a UDP flow, or take the relay after a refusal. The router uses the ports below these.
let calls = 0;
const nextPort = () => 33_000 + (calls++ % 32_000);

async function serve(port) {
  const server = net.createServer((socket) =>
    socket.on("error", () => {}).end(`${name}:${port} ${socket.remoteAddress}`),
  );
  await new Promise((resolve) => server.listen(port, "0.0.0.0", resolve));
  const udp = dgram.createSocket("udp4", (_, from) =>
    udp.send(`${name}:${port} ${from.address}`, from.port, from.address),
  );
  await new Promise((resolve) => udp.bind(port, resolve));
}

function call({ protocol, address, port, sourcePort = nextPort() }, done) {
  if (protocol === "TCP") {
    const socket = net.connect({ port, host: address, localPort: sourcePort }).on("data", done);
    socket.on("error", ({ code }) => done(ERRORS[code] ?? code));
    return () => socket.destroy();
  }
  // A connected socket takes replies only from the address that it has dialled.
  const socket = dgram.createSocket("udp4", done).on("error", () => done("silent"));
  socket.bind(sourcePort, () => socket.connect(port, address, () => socket.send("?")));
  return () => socket.close();
}

process.on("message", async ({ id, target, waitMs }) => {
  let close;
  const outcome = await new Promise((resolve) => {
    close = call(target, resolve);
    setTimeout(() => setImmediate(resolve, "silent"), waitMs);
  });
  close();
  process.send({ id, outcome: String(outcome) });
});
process.on("disconnect", () => process.exit());
void Promise.all(ports.map(Number).map(serve)).then(() => process.send({}));
