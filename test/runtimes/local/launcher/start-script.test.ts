import { expect, it } from "vitest";
import { hasStartScript } from "../../../../runtimes/local/launcher/start-script.js";

it.each([
  [["node", "server.js"], false],
  [["docker-entrypoint.sh", "postgres"], false],
  [["/bin/sh", "-c", "exec node server.js --port $PORT"], false],
  [["bash", "-ec", "exec docker-entrypoint.sh postgres"], false],
  [["sh", "-c", "node seed.js && exec node server.js"], true],
  [["sh", "-c", "exec /scripts/start.sh"], true],
  [["bash", "/scripts/start"], true],
  [["./entrypoint.sh", "node", "server.js"], true],
])("decides whether %j has a start script", (argv, expected) => {
  expect(hasStartScript(argv, {})).toBe(expected);
});
