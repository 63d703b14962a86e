import { expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { silentLog } from "../../../client/controller/context.js";
import { ApiError } from "../../../client/index.js";
import { monitorOutages } from "../../../cluster/remote-nodes/outage.js";

const REFUSED = new Error("connection refused");
const STARTED = "the API server is unavailable: pods keep running, and requests are retried";
const ENDED = "the API server is available again";

function setup() {
  const clock = manualClock(0);
  const lines: string[] = [];
  const log = { ...silentLog, warn: (_: object, message: string) => void lines.push(message) };
  return { clock, lines, outages: monitorOutages(log, clock, () => lines.push("(reconnect)")) };
}

it("treats a flapping connection as one outage", () => {
  const { clock, lines, outages } = setup();
  for (let i = 0; i < 10; i++) {
    outages.observe(REFUSED);
    clock.advance(20_000);
    outages.observe(undefined);
    clock.advance(9000);
  }
  expect(lines).toEqual([STARTED]);
  clock.advance(1000);
  outages.observe(REFUSED);
  expect(lines).toEqual([STARTED, ENDED, "(reconnect)", STARTED]);
});

it("suppresses error warnings only during an outage", () => {
  const { clock, lines, outages } = setup();
  outages.log.warn({ error: "e" }, "before");
  outages.observe(REFUSED);
  outages.log.warn({ error: "e" }, "during");
  outages.log.warn({}, "something else");
  outages.observe(undefined);
  clock.advance(10_000);
  outages.log.warn({ error: "e" }, "after");
  expect(lines).toEqual(["before", STARTED, "something else", ENDED, "(reconnect)", "after"]);
});

it.each([
  [403, false],
  [404, false],
  [409, false],
  [401, true],
  [429, true],
  [500, true],
])("treats status %i as an outage: %s", (code, starts) => {
  const { lines, outages } = setup();
  outages.observe(
    new ApiError({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Failure",
      message: "no",
      reason: "",
      code,
    }),
  );
  expect(lines).toEqual(starts ? [STARTED] : []);
});
