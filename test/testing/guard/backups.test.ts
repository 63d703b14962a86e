import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { watchKubeconfigs } from "../../../testing/guard/backups.js";
import { kubeconfigFor, OWN_SERVER, scratchHome } from "./scratch-home.js";

const OWN = kubeconfigFor(OWN_SERVER);
const TEAM = kubeconfigFor("https://team.example");
const TEMPORARY = kubeconfigFor("https://127.0.0.1:40001");
const asCurrent = (name: string): string => `current-context: ${name}\n`;
const FORK = `${kubeconfigFor("https://127.0.0.1:40002")}current-context: mockube\n`;

function user(content: string | Buffer = OWN) {
  const { home, write, read } = scratchHome({ ".kube/config": content });
  const file = path.join(home, ".kube/config");
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const names = (): string[] => readdirSync(path.dirname(file)).filter((name) => name !== "config");
  return {
    file,
    read,
    stderr,
    copies: () => names().map((name) => path.join(home, ".kube", name)),
    /** A run during which the user's kubeconfig has each of these contents in turn. */
    run(...contents: string[]): void {
      const watch = watchKubeconfigs([file], {}, write("run", TEMPORARY + asCurrent("mockube")));
      for (const text of contents) {
        write(file, text);
        watch.refresh();
      }
      watch.saveReplaced();
      watch.saveReplaced();
    },
  };
}

describe("a kubeconfig that changes during a run", () => {
  it.each([
    ["the run's cluster replaces its entries", [TEMPORARY + TEAM], OWN],
    ["a fork replaces them", [FORK], OWN],
    ["it is emptied first", ["", TEMPORARY], OWN],
    ["the run's cluster is added first", [OWN + TEMPORARY, TEMPORARY], OWN],
    ["the user has added a cluster before that", [OWN + TEAM, TEMPORARY], OWN + TEAM],
  ])("is saved once if %s", (_, contents, saved) => {
    const { run, copies, read, file } = user();
    run(...contents);
    expect(copies().map(read)).toEqual([saved]);
    expect(read(file)).toBe(contents.at(-1));
  });

  it.each([
    ["it only gains the run's cluster", [OWN + TEMPORARY]],
    ["the user replaces a cluster", [TEAM]],
    ["the script restores it", [TEMPORARY, OWN]],
  ])("is not saved if %s", (_, contents) => {
    const { run, copies, stderr } = user();
    run(...contents);
    expect(copies()).toEqual([]);
    expect(stderr).not.toHaveBeenCalled();
  });

  it.each([
    { current: "mockube", messages: [expect.stringContaining("has replaced the current context work in")] },
    { current: "work", messages: [] },
    { current: "team", messages: [] },
  ])("is saved after a merge only if the run's context is current: $current", ({ current, messages }) => {
    const { run, copies, stderr } = user(OWN + asCurrent("work"));
    run(OWN + TEMPORARY + asCurrent(current));
    expect(stderr.mock.calls.flat()).toEqual(messages);
    expect(copies()).toHaveLength(messages.length);
  });

  it("is saved byte for byte in a private file, which the message names and a later run leaves alone", () => {
    const content = Buffer.from(`\ufeff${OWN}`, "utf16le");
    const { run, copies, stderr, read, file } = user(content);
    run(TEMPORARY + TEAM);
    const [copy] = copies();
    expect(stderr.mock.calls).toEqual([
      [
        `mockube: during this run, a temporary cluster has replaced ${OWN_SERVER} in your kubeconfig, ${file}. Its old content is in ${copy}\n`,
      ],
    ]);
    run(FORK);
    expect(copies()).toHaveLength(2);
    expect(read(copy)).toBe(content.toString());
    expect(statSync(copy).mode & 0o777).toBe(0o600);
  });
});
