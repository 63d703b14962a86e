const two = (n: number): string => String(n).padStart(2, "0");

/**
 * A log line in the format of Kubernetes' programs: `I1220 00:45:49.106259   19053 serving.go:405] …`. Source: k8s.io/klog formatHeader.
 */
export function klogLine(severity: "I" | "W" | "E", place: string, text: string, now = new Date()): string {
  const day = two(now.getMonth() + 1) + two(now.getDate());
  const time = `${two(now.getHours())}:${two(now.getMinutes())}:${two(now.getSeconds())}.${String(now.getMilliseconds()).padStart(3, "0")}000`;
  return `${severity}${day} ${time} ${String(process.pid).padStart(7)} ${place}] ${text}`;
}

/** Why a server did not start. Source: component-base cli/run.go. */
export const klogError = (why: string): string =>
  klogLine("E", "run.go:72", `"command failed" err=${JSON.stringify(why)}`);
