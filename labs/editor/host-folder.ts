/** The folder of a lab that learners take on their own machine. */
import fs from "node:fs";
import type { LabFolder } from "./folder.js";

const { O_CREAT, O_EXCL, O_WRONLY, O_DIRECTORY = 0, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = fs.constants;

function withOpen<T>(file: string, flags: number, use: (descriptor: number) => T): T {
  const descriptor = fs.openSync(file, flags | O_NOFOLLOW, 0o600);
  try {
    return use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** On Linux, the path for `use` goes through opened folders, like openat(2), so a new link cannot redirect it. */
function at<T>(root: string, name: string, use: (file: string) => T): T {
  const [first, ...rest] = name.split("/");
  if (rest.length === 0 || process.platform !== "linux") return use(`${root}/${name}`);
  return withOpen(`${root}/${first}`, O_DIRECTORY, (opened) => at(`/proc/self/fd/${opened}`, rest.join("/"), use));
}

/** The file types in the top bits of a mode. Source: inode(7). */
const KINDS: Record<number, string> = { 4: "directory", 8: "file", 10: "link" };
const describe = ({ mode }: fs.Stats) => ({ mode, kind: KINDS[mode >> 12] ?? "special" });

export const hostFolder = (root: string): LabFolder => ({
  names: (name) => at(root, `${name}/.`, (folder) => fs.readdirSync(folder).sort()),
  lstat: (name) => at(root, name, (file) => describe(fs.lstatSync(file))),
  read(name, length = 0) {
    const bytes = Buffer.alloc(length);
    // Without O_NONBLOCK, a named pipe that has just replaced the file would wait for a writer.
    const size = at(root, name, (file) => withOpen(file, O_NONBLOCK, (opened) => fs.readSync(opened, bytes)));
    return bytes.subarray(0, size);
  },
  write: (name, data, { mode = 0o644 } = {}) =>
    at(root, name, (file) =>
      withOpen(file, O_WRONLY | O_CREAT | O_EXCL, (opened) => {
        fs.fchmodSync(opened, mode);
        fs.writeFileSync(opened, data, { flush: true });
      }),
    ),
  rename: (from, to) => at(root, from, (source) => at(root, to, (target) => fs.renameSync(source, target))),
  remove: (name) => at(root, name, fs.unlinkSync),
});
