import { expect, it, onTestFinished, vi } from "vitest";
import { setupTimeoutMs } from "../../../testing/runners/vitest-timeout.js";

it.each([
  [10_000, 30_000],
  [180_000, 180_000],
  [0, 0],
])("with a hookTimeout of %i, gives test.beforeAll %i ms", (hookTimeout, expected) => {
  vi.setConfig({ hookTimeout });
  onTestFinished(() => vi.resetConfig());
  expect(setupTimeoutMs()).toBe(expected);
});
