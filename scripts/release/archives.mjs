// Writes reproducible archives: the files are sorted, and have fixed times, owners and modes.
import { gzipSync, zipSync } from "fflate";
import { packTar } from "modern-tar";

/** The time that npm gives to all files. */
const TAR_TIME = new Date("1985-10-26T08:15:00Z");
/** The earliest time that zip can store. It is a local time in the format, so this is the same in every time zone. */
const ZIP_TIME = new Date(1980, 0, 1);
const ZIP_UNIX = 3;

const sorted = (files) =>
  [...files].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, content]) => [name, Buffer.from(content)]);

/** The format of npm packages. `files`: content by name. `folder`: the folder that contains them. */
export async function tarball(files, { folder, isProgram }) {
  const entries = sorted(files).map(([name, body]) => ({
    header: { name: `${folder}/${name}`, size: body.length, mode: isProgram(name) ? 0o755 : 0o644, mtime: TAR_TIME },
    body,
  }));
  return gzipSync(await packTar(entries), { level: 9, mtime: 0 });
}

/** The format of wheels and Go modules. `files`: content by name. */
export const zip = (files) =>
  zipSync(Object.fromEntries(sorted(files)), { level: 9, mtime: ZIP_TIME, os: ZIP_UNIX, attrs: 0o100644 << 16 });
