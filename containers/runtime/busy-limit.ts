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
  let since = 0;
  let idleSince = Number.NEGATIVE_INFINITY;
  let isAwaited = false;
  /** One timer serves many busy periods, because programs block and resume very often. */
  let timer: NodeJS.Timeout | undefined;
  const endBusyPeriod = (): void => {
    if (!isAwaited) return;
    isAwaited = false;
    work.end();
  };
  const startTimer = (left: number): void => {
    timer = setTimeout(() => {
      timer = undefined;
      const more = since + MAX_BUSY_MS - performance.now();
      if (isAwaited && more > 0) startTimer(more);
      else endBusyPeriod();
    }, left);
    timer.unref();
  };
  return {
    begin() {
      const now = performance.now();
      if (now - idleSince > MIN_IDLE_MS) since = now;
      const left = since + MAX_BUSY_MS - now;
      if (left <= 0) return;
      isAwaited = true;
      work.begin();
      if (!timer) startTimer(left);
    },
    end() {
      idleSince = performance.now();
      endBusyPeriod();
    },
  };
}
