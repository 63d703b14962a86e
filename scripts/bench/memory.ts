import { readdirSync, readFileSync } from "node:fs";

function descendantsOf(pid: string): string[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [],
  );
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

/** The memory of this process and its helpers in bytes. PSS counts the pages of Node that they share only once. */
export function memoryWithout(programs: RegExp): number {
  const read = (pid: string, file: string): string => readFileSync(`/proc/${pid}/${file}`, "utf8");
  return ["self", ...descendantsOf("self")]
    .filter((pid) => !programs.test(read(pid, "comm")))
    .reduce((sum, pid) => sum + 1024 * Number(/^Pss: *(\d+)/m.exec(read(pid, "smaps_rollup"))?.[1]), 0);
}
