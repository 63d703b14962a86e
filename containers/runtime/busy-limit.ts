import type { KernelOptions } from "../kernel/kernel.js";

type KernelWork = KernelOptions["work"];

/** The longest that a container counts as busy without a break, in real time. Some programs never block. */
const MAX_BUSY_MS = 2000;
/** A shorter pause does not count as idle, because a loop that writes keeps blocking briefly on its reader. */
const MIN_IDLE_MS = 20;

/**
 * Wraps a container's busy notifications with a time limit, so that an endless loop cannot block callers that wait for
 * the cluster to become idle.
 */
export function limitBusyTime(work: KernelWork): KernelWork {
  let busySince = 0;
  let idleSince = Number.NEGATIVE_INFINITY;
  let isReportedBusy = false;
  /** One timer serves many busy periods, because programs block and resume very often. */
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
