const pad2 = (n: number): string => String(n).padStart(2, "0");

/**
 * Returns a log line in the format of Kubernetes' programs, such as `I1220 00:45:49.106259   19053 serving.go:405] …`.
 * Source: k8s.io/klog formatHeader.
 */
export function klogLine(severity: "I" | "W" | "E", location: string, text: string, now = new Date()): string {
  const day = pad2(now.getMonth() + 1) + pad2(now.getDate());
  const microseconds = String(now.getMilliseconds() * 1000).padStart(6, "0");
  const time = `${pad2(now.getHours())}:${pad2(now.getMinutes())}:${pad2(now.getSeconds())}.${microseconds}`;
  return `${severity}${day} ${time} ${String(process.pid).padStart(7)} ${location}] ${text}`;
}

/** Formats a startup failure as a klog error line. Source: component-base cli/run.go. */
export const klogError = (reason: string): string =>
  klogLine("E", "run.go:72", `"command failed" err=${JSON.stringify(reason)}`);
