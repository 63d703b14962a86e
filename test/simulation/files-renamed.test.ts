/** One container mounts a subdirectory of a volume, while another mounts all of it and renames directories. */
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Mount } from "../../containers/contract/index.js";
import { Disks } from "../../simulation/files/disks.js";
import type { FileTreeView } from "../../simulation/files/view.js";
import { machine, mounted, TIME, text } from "./files-mounted.js";

/**
 * Where a part of `/all` is mounted from, as `/part`. Its name is that of the folder outside, so that a link above it
 * would lead there, too.
 */
const PARTS: Readonly<Record<string, (folder: string) => Omit<Mount, "path">>> = {
  "a subPath": (folder) => ({ source: { kind: "folder", folder }, subPath: "a/outside" }),
  "a folder of the disk": (folder) => ({ source: { kind: "folder", folder: join(folder, "a", "outside") } }),
  "a subPath of a folder": (folder) => ({ source: { kind: "folder", folder: join(folder, "a") }, subPath: "outside" }),
};

function sharing(part: (folder: string) => Omit<Mount, "path">) {
  const { state, outside, folder, isUntouched } = machine();
  const disks = new Disks(state, () => TIME);
  const start = (path: string, mount: Omit<Mount, "path">): FileTreeView => mounted([{ path, ...mount }], { disks });
  return {
    outside,
    isUntouched,
    all: start("/all", { source: { kind: "folder", folder } }),
    part: start("/part", part(folder)),
  };
}

const answers = (...calls: readonly (() => unknown)[]): unknown[] =>
  calls.map((call) => {
    try {
      return call();
    } catch (error) {
      return (error as Error).message;
    }
  });

describe.each(Object.entries(PARTS))("a mount of %s", (_, mount) => {
  it.each([
    ["the folder", "/all/a/outside", "/all/a/c", "/all/a/c"],
    ["its parent", "/all/a", "/all/z", "/all/z/outside"],
  ])("stays attached when %s is renamed and replaced by a symlink", (_name, from, to, now) => {
    const { all, part, outside, isUntouched } = sharing(mount);
    part.write("/part/x", "1");
    const open = part.open("/part/x", { read: true, write: true });
    part.enter("/part");
    all.rename(from, to);
    all.makeLink(from, from.endsWith("outside") ? outside : dirname(outside));
    part.write("/part/diary", "mine");
    part.write("diary", " too", { append: true });
    open.write(Buffer.from("22"));
    expect([part.names("/part"), text(part.read("/part/x")), text(all.read(`${now}/diary`))]).toEqual([
      ["diary", "x"],
      "22",
      "mine too",
    ]);
    for (const name of ["diary", "x"]) part.remove(`/part/${name}`);
    part.setMode("/part", 0o700);
    part.setTime("/part", 0);
    expect(all.stat(now)).toMatchObject({ mode: 0o700, modified: 0 });
    isUntouched();
  });

  it("stays deleted when its directory is removed and the name is reused", () => {
    const { all, part, outside, isUntouched } = sharing(mount);
    const readAll = (): unknown[] =>
      answers(
        () => part.names("/part"),
        () => text(part.read("/part/diary")),
        () => part.write("/part/diary", "mine"),
        () => part.setMode("/part", 0o777),
      );
    const none = Array(4).fill("No such file or directory");
    all.removeFolder("/all/a/outside");
    expect(readAll()).toEqual(none);
    all.makeLink("/all/a/outside", outside);
    expect(readAll()).toEqual(none);
    all.remove("/all/a/outside");
    all.makeFolder("/all/a/outside");
    all.write("/all/a/outside/diary", "another's");
    expect(readAll()).toEqual(none);
    isUntouched();
  });
});

it("does not follow a symlink that replaces a mounted file", () => {
  const { all, part, outside, isUntouched } = sharing((folder) => ({
    source: { kind: "folder", folder: join(folder, "diary"), isFile: true },
  }));
  part.write("/part", "1");
  all.remove("/all/diary");
  all.makeLink("/all/diary", join(outside, "diary"));
  expect(
    answers(
      () => part.read("/part"),
      () => part.write("/part", "mine"),
      () => part.setMode("/part", 0o777),
    ),
  ).toEqual(Array(3).fill("No such file or directory"));
  isUntouched();
});
