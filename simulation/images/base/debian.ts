import { type FolderEntry, file } from "../../files/layer.js";
import type { ImageCatalogue } from "../image.js";
import { createPackageLayer, packageManager } from "./packages.js";
import { DEBIAN_SKEL } from "./skel.js";
import { type Accounts, createBaseLayer, createProgramLayer, mergeLayers, osReleaseFile } from "./system.js";

/** Debian releases, newest first. */
const RELEASES = { trixie: "13.2", bookworm: "12.12", bullseye: "11.11", buster: "10.13" } as const;

export const DEBIAN_USERS = [
  "daemon:x:1:1:daemon:/usr/sbin:/usr/sbin/nologin",
  "bin:x:2:2:bin:/bin:/usr/sbin/nologin",
  "sys:x:3:3:sys:/dev:/usr/sbin/nologin",
  "www-data:x:33:33:www-data:/var/www:/usr/sbin/nologin",
  "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin",
];
export const DEBIAN_GROUPS = [
  "root:x:0:",
  "daemon:x:1:",
  "bin:x:2:",
  "sys:x:3:",
  "adm:x:4:",
  "tty:x:5:",
  "www-data:x:33:",
  "staff:x:50:",
  "users:x:100:",
  "nogroup:x:65534:",
];

/** Commands that Debian's image lacks, as they are in optional packages. */
export const DEBIAN_MISSING_COMMANDS =
  "addgroup adduser arp bc busybox column crond crontab curl delgroup deluser dig file free hd hexdump host httpd ifconfig ip jq kill killall less nano nc netstat nslookup pgrep ping pkill ps route strings sysctl telnet time top tree uptime usleep vi vim watch wget xxd";
export const DEBIAN_FOLDERS = ["boot", "lib64", "media", "mnt", "opt", "run", "srv"];
export const APT = createProgramLayer({ apt: packageManager, "apt-get": packageManager });

type DebianCodename = keyof typeof RELEASES;

const majorVersionOf = (codename: DebianCodename): string => RELEASES[codename].split(".")[0];

/** Finds the release for a tag such as `bookworm-slim`, `12.12` or `12-slim`. Defaults to the newest release. */
function findCodename(tag: string): DebianCodename {
  const codenames = Object.keys(RELEASES) as DebianCodename[];
  const [tagVersion] = tag.split("-");
  const matchesTag = (codename: DebianCodename): boolean =>
    tag.includes(codename) || tag === RELEASES[codename] || tagVersion === majorVersionOf(codename);
  return codenames.find(matchesTag) ?? codenames[0];
}

/** Builds the Debian file system that most images are based on. `preinstalled` lists extra packages. */
export function debianSystem(
  tag = "",
  { users = [], groups = [] }: Accounts = {},
  preinstalled?: readonly string[],
): FolderEntry {
  const name = findCodename(tag);
  const majorVersion = majorVersionOf(name);
  const base = createBaseLayer({
    shells: ["bash", "sh", "dash"],
    missingCommands: DEBIAN_MISSING_COMMANDS,
    folders: DEBIAN_FOLDERS,
    users: [...DEBIAN_USERS, ...users],
    groups: [...DEBIAN_GROUPS, ...groups],
    etc: {
      debian_version: file(`${RELEASES[name]}\n`),
      "os-release": osReleaseFile({
        PRETTY_NAME: `Debian GNU/Linux ${majorVersion} (${name})`,
        NAME: "Debian GNU/Linux",
        VERSION_ID: majorVersion,
        VERSION: `${majorVersion} (${name})`,
        VERSION_CODENAME: name,
        ID: "debian",
        HOME_URL: "https://www.debian.org/",
        SUPPORT_URL: "https://www.debian.org/support",
        BUG_REPORT_URL: "https://bugs.debian.org/",
      }),
    },
  });
  return mergeLayers(base, DEBIAN_SKEL, createPackageLayer(preinstalled), APT);
}

export const DEBIAN: ImageCatalogue = {
  "library/debian": (tag) => ({ command: ["bash"], omittedEnv: [], layer: debianSystem(tag) }),
};
