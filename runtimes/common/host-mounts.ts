/** Reads this machine's mount table, and writes the fstab lines of bind mounts. Sources: proc_pid_mountinfo(5), fstab(5). */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";

interface HostMount {
  readonly path: string;
  readonly options: readonly string[];
  readonly type: string;
}

/** A user namespace may not clear these flags of an inherited mount, so making it read-only must repeat them. */
const LOCKED_OPTIONS = ["nosuid", "nodev", "noexec"];

/** Only the separators are escaped. Other white space, such as a no-break space, is an ordinary character here. */
const escapePath = (file: string): string =>
  file.replace(/[ \t\n\v\f\r\\]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`);
const unescapePath = (text: string): string =>
  text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

export const fstabLine = (source: string, target: string, options: readonly string[], type = "none"): string =>
  `${escapePath(source)} ${escapePath(target)} ${type} ${options.join(",")} 0 0\n`;

function parseMount(line: string): HostMount {
  const fields = line.split(" ");
  return { path: unescapePath(fields[4]), options: fields[5].split(","), type: fields[fields.indexOf("-") + 1] };
}

export class HostMounts {
  /** The machine's mounts, with each parent before the mounts below it. */
  private readonly mounts = readFileSync("/proc/self/mountinfo", "utf8")
    .trimEnd()
    .split("\n")
    .map(parseMount)
    .sort((a, b) => a.path.length - b.path.length);

  below(folder: string): HostMount[] {
    return this.mounts.filter((mount) => mount.path !== folder && (folder === "/" || isWithin(mount.path, folder)));
  }

  /** The options of a read-only bind mount of a file. Its path must have no links. */
  readOnlyOptions(file: string): string[] {
    const { options = [] } = this.mounts.findLast((mount) => mount.path === "/" || isWithin(file, mount.path)) ?? {};
    return ["ro", ...options.filter((option) => LOCKED_OPTIONS.includes(option))];
  }

  /** `ro` does not apply to the mounts below the source, so each of those is bound again. */
  bindReadOnly(source: string, target: string, options: readonly string[] = []): string[] {
    const bind = (file: string, more: readonly string[]): string =>
      fstabLine(file, path.join(target, path.relative(source, file)), [
        "rbind",
        ...this.readOnlyOptions(file),
        ...more,
      ]);
    const writable = this.below(source).filter(
      (mount) => mount.options.includes("rw") && !["autofs", "nsfs"].includes(mount.type) && existsSync(mount.path),
    );
    return [bind(source, options), ...writable.map((mount) => bind(mount.path, ["nofail"]))];
  }
}
