import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startCluster } from "../../cluster/index.js";
import { openStore } from "../../storage/index.js";
import { buildPackage } from "../support/built.js";
import { bundle, Child } from "./child.js";
import { FILES, FOLDERS, OBJECTS, OPTIONS, readState } from "./restore-state.js";

const SAVED = { "saved objects": OBJECTS, "saved files": FOLDERS.length * FILES };
const LATER = { "saved objects": OBJECTS, "later objects": OBJECTS, "later files": FOLDERS.length * FILES };

let home: string;
let library: string;
beforeAll(async () => {
  ({ library } = buildPackage());
  home = mkdtempSync(path.join(os.tmpdir(), "crash-restore-"));
  await bundle("./restorer.ts", path.join(home, "restorer.cjs"));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

it.each([
  // The copy blocks the child's event loop, so this kill comes from outside, and may arrive in any phase.
  ["while the files are copied", "copying", [LATER, SAVED]],
  ["after the files are replaced, before the commit", "swapped", [LATER]],
  ["right after the commit", "committed", [SAVED]],
  ["after the restore has returned", "done", [SAVED]],
])(
  "a snapshot restore is atomic under kill -9 %s",
  async (_when, phase, allowed) => {
    const state = path.join(home, phase);
    const child = new Child(path.join(home, "restorer.cjs"), [library, state, phase], { TMPDIR: home });
    await child.waitForLines(1);
    const ending = await (phase === "copying" ? child.kill() : child.ended());
    expect([child.lines, ending], child.stderr).toEqual([["restoring"], "SIGKILL"]);

    const cluster = await startCluster({ ...OPTIONS, state });
    try {
      expect(allowed).toContainEqual(await readState(cluster, state));
    } finally {
      await cluster.stop();
    }
    expect(readdirSync(state).filter((name) => name.startsWith("."))).toEqual([]);
    const store = openStore({ file: path.join(state, "store.db") });
    const others = store.count("") - store.count("/registry/");
    await store.close();
    expect(others).toBe(0);
  },
  120_000,
);
