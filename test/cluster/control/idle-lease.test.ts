import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createIdleLease } from "../../../cluster/control/idle-lease.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("expires an idle lease once, after it has had no holder for its duration", () => {
  const ended = vi.fn();
  const lease = createIdleLease(1000, ended);
  vi.advanceTimersByTime(999);
  const [first, second] = [lease.hold(), lease.hold()];
  vi.advanceTimersByTime(5000);
  first();
  // a second release has no effect
  first();
  vi.advanceTimersByTime(5000);
  expect(ended).not.toHaveBeenCalled();
  second();
  vi.advanceTimersByTime(999);
  expect(ended).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(ended).toHaveBeenCalledOnce();
  lease.hold()();
  vi.advanceTimersByTime(5000);
  expect(ended).toHaveBeenCalledOnce();
});

it("does not call back after end()", () => {
  const ended = vi.fn();
  const lease = createIdleLease(1000, ended);
  const release = lease.hold();
  lease.cancel();
  release();
  vi.advanceTimersByTime(5000);
  expect(ended).not.toHaveBeenCalled();
});
