/** Small programs for containers of tests. */
import { createServer } from "node:http";
import type { Process, Program } from "../../../simulation/kernel/program.js";

const forEver = (process: Process): Promise<never> => process.until(new Promise<never>(() => {}));

/** Prints its arguments. */
const say: Program = async (process) => {
  await process.stdout.write(`${process.args.slice(1).join(" ")}\n`);
  return 0;
};

/** `nap 5 3`: ends with 3 after 5 s. */
const nap: Program = async (process) => {
  if (process.args[1] !== "0") await process.sleep(Number(process.args[1]) * 1000);
  return Number(process.args[2] ?? 0);
};

const terminated = (process: Process): Promise<void> =>
  process.until(new Promise<void>((resolve) => process.on("TERM", resolve)));

/** `polite CODE SECONDS`: runs until SIGTERM, then exits with CODE after SECONDS. */
const polite: Program = async (process) => {
  const [, code = "0", seconds = "0"] = process.args;
  await terminated(process);
  await process.stdout.write("asked to go\n");
  if (seconds !== "0") await process.sleep(Number(seconds) * 1000);
  return Number(code);
};

/** Is healthy for 30 s, like the liveness example in the Kubernetes documentation. */
const health: Program = async (process) => {
  process.files.write("/tmp/health", "ok");
  await process.sleep(30_000);
  process.files.remove("/tmp/health");
  await process.sleep(600_000);
  return 0;
};

const cat: Program = async (process) => {
  const path = process.args[1] ?? "";
  if (process.files.kind(path) === undefined) {
    await process.stderr.write(`cat: can't open '${path}': No such file or directory\n`);
    return 1;
  }
  await process.stdout.write(process.files.read(path));
  return 0;
};

/** `write PATH TEXT CODE` */
const write: Program = (process) => {
  process.files.write(process.args[1] ?? "", process.args[2] ?? "");
  return Number(process.args[3] ?? 0);
};

/** Serves HTTP on port 80 and logs requests. An argument limits how many seconds it is healthy. */
const serve: Program = async (process) => {
  const until = process.now() + Number(process.args[1] ?? Number.POSITIVE_INFINITY) * 1000;
  const server = createServer(async (request, response) => {
    await process.stdout.write(`${request.method} ${request.url}\n`);
    response.statusCode = process.now() < until ? 200 : 500;
    response.end("hello\n");
  });
  const close = process.machine.network.listen(80, (connection) => server.emit("connection", connection));
  try {
    await terminated(process);
    return 0;
  } finally {
    close();
  }
};

/** Accepts connections on port 80 and sends its argument, if any. */
const mumble: Program = async (process) => {
  const close = process.machine.network.listen(80, (connection) =>
    connection.once("data", () => process.args[1] && connection.end(process.args[1])),
  );
  try {
    await terminated(process);
    return 0;
  } finally {
    close();
  }
};

export const PROGRAMS: Readonly<Record<string, Program>> = {
  say,
  nap,
  polite,
  health,
  cat,
  write,
  serve,
  mumble,
  forever: forEver,
};
