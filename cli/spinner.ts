import { print, written } from "./print.js";

interface Spinner {
  step(text: string): void;
  done(text: string): void;
  fail(): void;
}

/** Shows progress on a terminal, and nothing if stderr is not a terminal. */
export async function spinner(): Promise<Spinner> {
  if (!process.stderr.isTTY) return { step: () => {}, done: (text) => print(text), fail: () => {} };
  const { default: yoctoSpinner } = await import("yocto-spinner");
  const spin = yoctoSpinner({ text: "Starting" }).start();
  return {
    step: (text) => {
      spin.text = written(text);
    },
    done: (text) => spin.success(written(text)),
    fail: () => spin.stop(),
  };
}
