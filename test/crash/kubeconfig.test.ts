import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { bundle, Child } from "./child.js";

const ROUNDS = 5;

let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), "crash-kubeconfig-"));
  await bundle("kubeconfig-writer.ts", path.join(folder, "writer.cjs"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it(`a kubeconfig keeps the user's clusters when its writer is killed ${ROUNDS} times`, async () => {
  const file = path.join(folder, "config");
  const names = Array.from({ length: 50 }, (_, i) => `cluster-${i}`);
  writeFileSync(
    file,
    `clusters:\n${names.map((name) => `- name: ${name}\n  cluster:\n    server: https://192.0.2.1\n`).join("")}current-context: mine\n`,
  );
  for (let round = 0; round < ROUNDS; round++) {
    const child = new Child(path.join(folder, "writer.cjs"), [file, folder]);
    await child.waitForLines(1 + (round % 4));
    expect([await child.kill(), child.stderr]).toEqual(["SIGKILL", ""]);
    const { clusters, "current-context": current } = parse(readFileSync(file, "utf8"));
    expect(clusters.map(({ name }: { name: string }) => name)).toEqual([...names, "mockube"]);
    expect(current).toBe("mockube");
    // it may have been killed while holding the lock
    rmSync(`${file}.lock`, { force: true });
  }
});
