import { print, sanitizeLine } from "./print.js";

export interface Spinner {
  step(text: string): void;
  done(text: string): void;
  fail(): void;
}

/** Shows progress on a terminal, and nothing if stderr is not a terminal or `isQuiet` is set. */
export async function createSpinner(isQuiet = false): Promise<Spinner> {
  if (isQuiet || !process.stderr.isTTY) return { step: () => {}, done: (text) => print(text), fail: () => {} };
  const { default: yoctoSpinner } = await import("yocto-spinner");
  const spin = yoctoSpinner({ text: "Starting" }).start();
  return {
    step: (text) => {
      spin.text = sanitizeLine(text);
    },
    done: (text) => spin.success(sanitizeLine(text)),
    fail: () => spin.stop(),
  };
}
