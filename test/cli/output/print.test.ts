import { expect, it } from "vitest";
import { mockube } from "../mockube.js";

it.each([
  { FORCE_COLOR: undefined, hasColors: false },
  { FORCE_COLOR: "0", hasColors: false },
  { FORCE_COLOR: "1", hasColors: true },
])("colours a pipe only on request: FORCE_COLOR=$FORCE_COLOR", async ({ FORCE_COLOR, hasColors }) => {
  // CI allows colours, as Windows does.
  const env = { CI: "true", NO_COLOR: undefined, FORCE_COLOR };
  const cluster = mockube(["up", "--memory", "--port", "0", "--dns-port", "0"], { env });
  await cluster.shows(/is ready/);
  cluster.kill("SIGINT");
  const { stdout, stderr } = await cluster.ended;
  expect((stdout + stderr).includes("\x1b[")).toBe(hasColors);
});
