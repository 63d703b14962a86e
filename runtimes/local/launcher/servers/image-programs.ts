/**
 * Lets a container call the programs of mockube's script by their paths in the image. A mount there costs many other
 * mounts, because /usr is not the user's, so a path in a command is replaced instead.
 */
import type { PlannedMount } from "../../../common/description.js";
import { decodeFiles } from "../../messages.js";
import type { LocalStart } from "../description.js";
import { isInVolume, ownFile, ownFileOnHost } from "../pod-context.js";

const IMAGE_PROGRAM = /(?<![\w./-])\/usr\/local\/bin\/([\w.-]+)(?![\w./-])/g;

export const imagePathOf = (name: string): string => `/usr/local/bin/${name}`;

/** `isOwn` says whether the script has a program of that name. A volume at the path takes precedence. */
export const replaceImagePaths = (start: LocalStart, word: string, isOwn: (name: string) => boolean): string =>
  word.replace(IMAGE_PROGRAM, (file, name: string) =>
    isOwn(name) && !isInVolume(start, file) ? ownFile(start, `bin/${name}`) : file,
  );

/** Mounts those of the programs whose path is in a file of a ConfigMap or a Secret. */
export function mountNamedPrograms(start: LocalStart, names: readonly string[]): PlannedMount[] {
  const files = start.container.mounts.flatMap((mount) => (mount.kind === "files" ? decodeFiles(mount.files) : []));
  const isNamed = (name: string): boolean =>
    files.some(({ content }) => Buffer.from(content).includes(imagePathOf(name)));
  return names
    .filter((name) => isNamed(name) && !isInVolume(start, imagePathOf(name)))
    .map((name) => ({ path: imagePathOf(name), source: ownFileOnHost(start.folder, `bin/${name}`), access: "read" }));
}
