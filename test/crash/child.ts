import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/**
 * Bundles a script beside this file (Node does not run TypeScript) into `outfile`, which may lie anywhere: packages
 * that are not bundled are found from here.
 */
export async function bundle(script: string | URL, outfile: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL(script, import.meta.url))],
    outfile,
    bundle: true,
    platform: "node",
    // Node starts these sooner than ES modules
    format: "cjs",
    target: "node26",
    external: ["@lydell/node-pty"],
    // from here SQLite is found
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
  });
}

/** A child process whose stdout is read as lines. */
export class Child {
  readonly #process: ChildProcess;
  readonly lines: string[] = [];
  /** Its stderr output. */
  stderr = "";
  readonly #ended: Promise<NodeJS.Signals | number | null>;
  #partial = "";
  #onLine: (() => void) | undefined;

  constructor(script: string, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
    this.#process = spawn(process.execPath, [script, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, ...env },
    });
    this.#process.stdout!.setEncoding("utf8").on("data", (chunk: string) => {
      const parts = (this.#partial + chunk).split("\n");
      // What comes after the last newline was cut off by a kill, or is still to come.
      this.#partial = parts.pop()!;
      this.lines.push(...parts);
      this.#onLine?.();
    });
    this.#process.stderr!.setEncoding("utf8").on("data", (chunk: string) => {
      this.stderr += chunk;
    });
    this.#ended = new Promise((resolve) => {
      this.#process.on("close", (code, signal) => {
        resolve(signal ?? code);
        this.#onLine?.();
      });
    });
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Resolves when it has printed `count` lines, or has exited. */
  async waitForLines(count: number): Promise<void> {
    let over = false;
    void this.#ended.then(() => {
      over = true;
    });
    while (this.lines.length < count && !over) {
      await new Promise<void>((resolve) => {
        this.#onLine = resolve;
        if (this.lines.length >= count) resolve();
        void this.#ended.then(() => resolve());
      });
    }
  }

  /** Resolves with the exit code or signal, once all output has been read. */
  ended(): Promise<NodeJS.Signals | number | null> {
    return this.#ended;
  }

  /** Sends a signal without waiting for an exit. */
  signal(signal: NodeJS.Signals): void {
    this.#process.kill(signal);
  }

  /** kill -9, or a gentler signal; resolves as `ended`. */
  kill(signal: NodeJS.Signals = "SIGKILL"): Promise<NodeJS.Signals | number | null> {
    this.#process.kill(signal);
    return this.#ended;
  }
}
