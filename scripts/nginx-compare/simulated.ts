/** Runs a case in a simulated container. */
import { posix } from "node:path";
import { cluster } from "../../test/simulation/containers.js";
import { describeExit, exchange, type SimulatedStep, STARTED, type WebCase } from "./outcome.js";

export async function runSimulated(image: string, { files, requests }: WebCase): Promise<SimulatedStep[]> {
  const { start, containers } = cluster();
  const writes = Object.keys(files).map(
    (path, i) => `mkdir -p '${posix.dirname(path)}'; printf %s "$F${i}" > '${path}'`,
  );
  const server = image.startsWith("httpd") ? "httpd-foreground" : "nginx -g 'daemon off;'";
  const { container, error } = start({
    image: `docker.io/library/${image}`,
    command: ["sh", "-ec", [...writes, `exec ${server}`].join("\n")],
    env: Object.fromEntries(Object.values(files).map((text, i) => [`F${i}`, text])),
  });
  const steps: SimulatedStep[] = [];
  let logOffset = 0;
  const addStep = (result: string): void => {
    steps.push({ result, ignored: error.text.slice(logOffset).match(/(?<=by mockube, and ignored: ).*/g) ?? [] });
    logOffset = error.text.length;
  };

  await container.whenIdle();
  const hasStarted = /start worker processes|resuming normal operations/.test(error.text);
  addStep(hasStarted ? STARTED : describeExit(error.text));
  for (const request of hasStarted ? requests : []) {
    const connection = await containers.connect("10.244.1.2", request.port).catch(() => undefined);
    addStep(connection ? await exchange(connection, request) : "no response");
  }
  container.kill();
  return steps;
}
