import { PassThrough } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { get } from "../../../server/aggregation/request.js";

it("closes a connection to an aggregated server that opens after the request has timed out", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const connection = new PassThrough().on("error", () => {});
  const write = vi.spyOn(connection, "write").mockReturnValue(true);
  const connect = (): Promise<PassThrough> => new Promise((resolve) => setTimeout(resolve, 6000, connection));

  await Promise.all([
    expect(get({ host: "pets", connect }, "/apis")).rejects.toThrow("context deadline exceeded"),
    vi.advanceTimersByTimeAsync(6000),
  ]);
  expect(connection.destroyed).toBe(true);
  expect(write).not.toHaveBeenCalled();
});
