import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { isOrphaned, processPrefix } from "../../../../cluster/state/temporary/owner.js";

describe("whose a temporary folder is", () => {
  const { pid: ended } = spawnSync(process.execPath, ["--version"]);
  const named = (pid: number | string): string => `${processPrefix().replace(String(process.pid), String(pid))}aB3xYz`;
  it.each<[name: string, orphaned: boolean, why: string]>([
    [named(ended), true, "its process has ended"],
    [named(process.pid), false, "its process is here"],
    [named(1), false, "its process is another user's, or ours"],
    [named(0), false, "there is no such process"],
    [named(ended).replace(/-[0-9a-f]{8}-/, "-00000000-"), false, "another container counts its processes by itself"],
    [`${named(ended)}.old`, false, "somebody has named it"],
    ["mockube-kept-aB3xYz", false, "it was kept for somebody"],
    ["mockube-aB3xYz", false, "nobody knows whose it is"],
  ])("%s: %s, as %s", (name, orphaned) => expect(isOrphaned(name)).toBe(orphaned));
});
