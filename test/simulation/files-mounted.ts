/** Containers' files over a state folder of their own. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, inject } from "vitest";
import type { FolderSource, Mount } from "../../containers/contract/index.js";
import { Disks } from "../../simulation/files/disks.js";
import { type FolderEntry, folder } from "../../simulation/files/layer.js";
import { memoryVolume } from "../../simulation/files/memory.js";
import { createMounts } from "../../simulation/files/mounts.js";
import type { ProcessUser } from "../../simulation/files/node.js";
import { FileTree } from "../../simulation/files/tree.js";
import { FileTreeView } from "../../simulation/files/view.js";
import { ROOT } from "./boot.js";

/** A temporary host folder, which is removed with the test build. */
export const scratch = (): string => realpathSync(mkdtempSync(join(inject("build"), "files-")));

export const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
export const at = (time: string) => () => Date.parse(time);

export interface Setting {
  readonly disks?: Disks;
  readonly user?: ProcessUser;
  readonly layer?: FolderEntry;
  now?(): number;
}

/** The files of a container with these mounts. */
export function mounted(
  mounts: readonly Mount[],
  { disks = new Disks(scratch(), () => 0), user = ROOT, layer = folder({}), now = () => 0 }: Setting = {},
): FileTreeView {
  const root = memoryVolume({ layer, capacityBytes: 1e6, now });
  return new FileTreeView(new FileTree(root, createMounts(mounts, { root, disks, now })), user);
}

export const TIME = Date.parse("2026-01-02T03:04:05Z");

/** A state folder with a claim, next to a folder of private host files. */
export function machine() {
  const base = scratch();
  const [state, outside] = [join(base, "state"), join(base, "outside")];
  mkdirSync(state);
  mkdirSync(outside);
  writeFileSync(join(outside, "diary"), "private");
  const folder = join(state, "volumes", "pvc-1");
  const start = (
    user?: ProcessUser,
    source: Partial<FolderSource> = {},
    disks = new Disks(state, () => TIME),
  ): FileTreeView => mounted([{ path: "/data", source: { kind: "folder", folder, ...source } }], { disks, user });
  const isUntouched = (): void => {
    expect(readdirSync(outside)).toEqual(["diary"]);
    expect(readFileSync(join(outside, "diary"), "utf8")).toBe("private");
  };
  return { state, outside, folder, start, isUntouched };
}
