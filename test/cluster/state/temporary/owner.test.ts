import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { isOrphaned, processPrefix } from "../../../../host/temporary/owner.js";

describe("isOrphaned", () => {
  const { pid: ended } = spawnSync(process.execPath, ["--version"]);
  const named = (pid: number | string): string => `${processPrefix().replace(String(process.pid), String(pid))}aB3xYz`;
  it.each<[title: string, name: string, orphaned: boolean]>([
    ["flags the folder of an exited process", named(ended), true],
    ["keeps this process's folder", named(process.pid), false],
    ["keeps the folder of PID 1", named(1), false],
    ["keeps a folder with PID 0", named(0), false],
    ["keeps a folder from another PID namespace", named(ended).replace(/-[0-9a-f]{8}-/, "-00000000-"), false],
    ["keeps a renamed folder", `${named(ended)}.old`, false],
    ["keeps a folder that was marked as kept", "mockube-kept-aB3xYz", false],
    ["keeps a folder without an owner", "mockube-aB3xYz", false],
  ])("%s", (_title, name, orphaned) => expect(isOrphaned(name)).toBe(orphaned));
});
