import { CLASS_IN, FLAG, TYPE } from "../../../api/dns-wire/records.js";
import { encodeMessage } from "../../../api/dns-wire/write.js";
import type { ForwardOptions } from "./options.js";
import type { Upstream } from "./upstream.js";

/** The health of an upstream server. */
export interface UpstreamHealth {
  /** The number of consecutive failed health checks. */
  readonly consecutiveFailures: number;
  /** Sends health checks until the server answers. Has no effect while such checks are running. */
  startChecking(): void;
  stop(): void;
}

/**
 * Creates the health checker of an upstream server. Any response counts as healthy. Source: CoreDNS plugin/pkg/up and
 * plugin/pkg/proxy/health.go.
 */
export function createHealth(
  upstream: Upstream,
  { health, forceTcp }: ForwardOptions,
  random: () => number,
  onFailure: () => void,
): UpstreamHealth {
  let fails = 0;
  let isChecking = false;
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;

  const probe = async (): Promise<void> => {
    const labels = health.name === "" ? [] : health.name.split(".");
    // A random 16-bit message ID.
    const id = Math.floor(random() * 0x10000);
    const query = encodeMessage({
      id,
      flags: health.recursion ? FLAG.rd : 0,
      question: { labels, type: TYPE.NS, class: CLASS_IN },
    });
    try {
      await upstream.query(query, forceTcp ? "tcp" : "udp");
      fails = 0;
      isChecking = false;
    } catch {
      fails++;
      onFailure();
      if (isStopped) return;
      timer = setTimeout(() => void probe(), health.intervalMs);
      timer.unref();
    }
  };
  return {
    get consecutiveFailures() {
      return fails;
    },
    startChecking() {
      if (isChecking || isStopped) return;
      isChecking = true;
      void probe();
    },
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
