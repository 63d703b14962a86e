import type { KernelOptions } from "../kernel/kernel.js";

type KernelWork = KernelOptions["work"];

/**
 * After a container has been continuously busy for this long in real time, it is reported as idle. The limit is needed
 * because some programs never block.
 */
const MAX_BUSY_MS = 2000;
/**
 * A pause shorter than this does not restart the busy time limit. An endless loop that writes output pauses briefly
 * whenever it waits for its reader.
 */
const MIN_IDLE_MS = 20;

/**
 * Wraps a container's busy notifications with a time limit, so that an endless loop cannot block callers that wait for
 * the cluster to become idle.
 */
export function limitBusyTime(work: KernelWork): KernelWork {
  let busySince = 0;
  let idleSince = Number.NEGATIVE_INFINITY;
  let isReportedBusy = false;
  /**
   * The timer for the time limit. It is left running between busy periods instead of being recreated, because programs
   * block and resume very often.
   */
  let timer: NodeJS.Timeout | undefined;
  const endBusyPeriod = (): void => {
    if (!isReportedBusy) return;
    isReportedBusy = false;
    work.end();
  };
  const startTimer = (remainingMs: number): void => {
    timer = setTimeout(() => {
      timer = undefined;
      const extraMs = busySince + MAX_BUSY_MS - performance.now();
      if (isReportedBusy && extraMs > 0) startTimer(extraMs);
      else endBusyPeriod();
    }, remainingMs);
    timer.unref();
  };
  return {
    begin() {
      const now = performance.now();
      if (now - idleSince > MIN_IDLE_MS) busySince = now;
      const remainingMs = busySince + MAX_BUSY_MS - now;
      if (remainingMs <= 0) return;
      isReportedBusy = true;
      work.begin();
      if (!timer) startTimer(remainingMs);
    },
    end() {
      idleSince = performance.now();
      endBusyPeriod();
    },
  };
}
