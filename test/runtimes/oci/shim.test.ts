import { spawnSync } from "node:child_process";
import { describe, expect, it, onTestFinished } from "vitest";
import { searchTool } from "../../../runtimes/common/tool-search.js";
import { installShim, shimCommand } from "../../../runtimes/oci/shim.js";
import { scratch } from "../../storage/helpers.js";

const SHIM_COMMAND = shimCommand((await searchTool("perl")).file);

/** A shell script stands in for runc. */
function runShim(runc: string, input = "") {
  const folder = scratch();
  onTestFinished(() => folder.remove());
  const cwd = folder.path(".");
  installShim(cwd);
  const args = ["mockube-shim", ...(SHIM_COMMAND?.slice(2) ?? []), "pipe", "files", "sh", "-c", runc];
  const { status, stdout, stderr } = spawnSync("perl", args, { cwd, input, encoding: "utf8", timeout: 60_000 });
  return { status, stdout, stderr };
}

describe.runIf(process.platform === "linux" && SHIM_COMMAND)("the shim", () => {
  it("relays more than a pipe holds, and returns the exit code of the detached program", () => {
    const input = "line\n".repeat(100_000);
    const runc = "exec 3<&0; { cat <&3 >/dev/stdout; exit 3; } & printf $! >files.new";
    expect(runShim(runc, input)).toEqual({ status: 3, stdout: input, stderr: "" });
  });

  it("waits for a program whose first parent outlives runc", () => {
    const parent = `$pid = fork or kill(9, $$); print $pid; close STDOUT; 1 while kill(0, $ARGV[0])`;
    expect(runShim(`{ perl -e '${parent}' $$ & } | cat >files.new`)).toMatchObject({ status: 137, stderr: "" });
  });

  it("passes on a failure of runc", () => {
    expect(runShim("echo refused >&2; exit 1")).toEqual({ status: 1, stdout: "", stderr: "refused\n" });
  });
});
