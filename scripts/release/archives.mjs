// Writes reproducible archives: the files are sorted, and have fixed times, owners and modes.
import { gzipSync, zipSync } from "fflate";
import { packTar } from "modern-tar";

/** The time that npm gives to all files. */
const TAR_TIME = new Date("1985-10-26T08:15:00Z");
/** The earliest time that zip can store. It is a local time in the format, so this is the same in every time zone. */
const ZIP_TIME = new Date(1980, 0, 1);
const ZIP_UNIX = 3;
/** The compression level for packages that contain Node. Higher levels take much longer, and save little. */
export const RUNTIME_LEVEL = 6;

const sorted = (files) =>
  [...files].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, content]) => [name, Buffer.from(content)]);

/** The format of npm packages. `files`: content by name. `folder`: the folder that contains them. */
export async function tarball(files, { folder, isProgram, level = 9 }) {
  const entries = sorted(files).map(([name, body]) => ({
    header: { name: `${folder}/${name}`, size: body.length, mode: isProgram(name) ? 0o755 : 0o644, mtime: TAR_TIME },
    body,
  }));
  return gzipSync(await packTar(entries), { level, mtime: 0 });
}

/** The format of wheels and Go modules. `files`: content by name. */
export function zip(files, { isProgram = () => false, level = 9 } = {}) {
  const entries = sorted(files).map(([name, content]) => [
    name,
    [content, { attrs: (isProgram(name) ? 0o100755 : 0o100644) << 16 }],
  ]);
  return zipSync(Object.fromEntries(entries), { level, mtime: ZIP_TIME, os: ZIP_UNIX });
}
