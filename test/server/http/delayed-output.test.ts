import { expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { createDelayedOutput } from "../../../server/http/delayed-output.js";

it("sends each batch of a lagging watch after the same delay, without backpressure", async () => {
  const clock = manualClock(0);
  const sent: string[] = [];
  const send = (events: readonly Buffer[]) => void sent.push(`${events} at ${clock.now()}`);
  const output = createDelayedOutput({ send, bufferedBytes: 0, begin() {}, end() {}, onClose() {} }, clock);
  output.setDelay(1000);
  let accepted = 0;
  for (const event of "abc") {
    output.send([Buffer.from(event)], () => accepted++);
    await clock.advance(400);
  }
  expect([accepted, output.bufferedBytes]).toEqual([3, 2]);
  await clock.advance(5000);
  expect(sent).toEqual(["a at 1000", "b at 1400", "c at 1800"]);
});
