import { describe, expect, it } from "vitest";
import { projectFiles, read } from "../repository/files.js";

/** Printed by kubectl or a real program in a pod, so they are not in mockube's source. */
const FROM_OTHER_PROGRAMS = [
  "The connection to the server localhost:8080 was refused",
  "Unknown stream id 1, discarding message",
  "Metrics API not available",
  "<invalid>",
  "DENIED Redis is running in protected mode",
  "unable to find leader election namespace",
];

/** Quoted in the description of a symptom, and not as a message. */
const SYMPTOMS = ["Pending", "helm install --wait", 'execSync("kubectl …")'];

/** Messages that the page quotes with example values: the file that builds each, and its fixed parts. */
const WITH_EXAMPLE_VALUES: Readonly<Record<string, readonly [file: string, pattern: string]>> = {
  "port 6443 on 127.0.0.1 is in use": ["host/user-error.ts", "port … on … is in use"],
  "cannot write …: permission denied": ["host/user-error.ts", "cannot write …: …permission denied"],
  "store.db is damaged": ["storage/sqlite/open.ts", "… is damaged"],
  "credentials.json is damaged": ["cluster/state/credentials.ts", "… is damaged"],
  "mockube refused to run kubectl with your own kubeconfig": [
    "testing/guard/scripts/checks.sh",
    "mockube refused to run … with your own kubeconfig",
  ],
  "mockube: put back": ["testing/guard/scripts/prompt.sh", "mockube: put back …"],
  "wget: bad address 'example.com'": ["simulation/commands/network/wget.ts", "bad address '…'"],
};

/** The code spans in the first column of the tables of messages. */
const quoted = read("docs/troubleshooting.md")
  .split("\n\n")
  .filter((block) => block.startsWith("| Message"))
  .flatMap((table) => table.split("\n"))
  .flatMap((row) => [...(row.split(" | ")[0] ?? "").matchAll(/`([^`]+)`/g)].map(([, text]) => text as string));

/** The lines of a file, without comments: a message that survives only in a comment is gone. */
const codeOf = (file: string): string[] =>
  read(file)
    .split("\n")
    .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line));

/** In a pattern, "…" stands for any text. */
const regExpOf = (pattern: string): RegExp =>
  new RegExp(
    pattern
      .replace(/^…|…$/g, "")
      .replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
      .replaceAll("…", ".*"),
  );

describe("docs/troubleshooting.md", () => {
  const source = projectFiles()
    .filter((file) => file.endsWith(".ts") && !/^(test|scripts|examples)\//.test(file))
    .flatMap(codeOf);
  const ours = quoted.filter((text) => !FROM_OTHER_PROGRAMS.includes(text) && !SYMPTOMS.includes(text));

  it.each(ours)("quotes a message that is in the source: %s", (message) => {
    const [file, pattern = message] = WITH_EXAMPLE_VALUES[message] ?? [];
    const expected = regExpOf(pattern);
    expect((file ? codeOf(file) : source).some((line) => expected.test(line))).toBe(true);
  });

  it("has every entry that this test treats specially", () => {
    const special = [...FROM_OTHER_PROGRAMS, ...SYMPTOMS, ...Object.keys(WITH_EXAMPLE_VALUES)];
    expect(quoted).toEqual(expect.arrayContaining(special));
  });
});
