import { pbkdf2 } from "node:crypto";

/**
 * Runs `work` as on an overloaded machine. At irregular moments the thread stands still, or Node's thread pool is
 * occupied.
 */
export async function onSlowMachine<T>(work: () => Promise<T>): Promise<T> {
  const now = performance.now.bind(performance);
  const cell = new Int32Array(new SharedArrayBuffer(4));
  let timer: NodeJS.Timeout;
  const stall = (ms: number): void => void Atomics.wait(cell, 0, 0, ms);
  const disturb = (): void => {
    const chance = Math.random();
    if (chance < 0.2) for (let i = 0; i < 4; i++) pbkdf2("", "", 3000, 32, "sha256", () => {});
    else stall(chance > 0.99 ? 250 : 10 * chance);
    timer = setTimeout(disturb, 30 * Math.random());
  };
  // Code that looks at the clock in the middle of a turn is stalled there too.
  performance.now = () => {
    if (Math.random() < 0.001) stall(10);
    return now();
  };
  disturb();
  try {
    return await work();
  } finally {
    clearTimeout(timer!);
    Reflect.deleteProperty(performance, "now");
  }
}
