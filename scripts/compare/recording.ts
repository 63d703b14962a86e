/** Stores a real program's results, so that a test can replay them without the program. Each line is one case. */
import { readFileSync, writeFileSync } from "node:fs";

export function writeRecording(file: string, cases: readonly unknown[]): void {
  writeFileSync(file, cases.map((recorded) => `${JSON.stringify(recorded)}\n`).join(""));
}

export function readRecording<Case>(file: string | URL): Case[] {
  const lines = readFileSync(file, "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line));
}
