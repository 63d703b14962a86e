import { type FolderEntry, file, folder, link } from "../../files/layer.js";
import { resolveVersion } from "../../servers/versions.js";
import type { ImageCatalogue } from "../image.js";
import { ALPINE_APPLETS } from "./applets.js";
import { BARE_SYSTEM, createPackageLayer, packageManager } from "./packages.js";
import { type Accounts, createBaseLayer, createProgramLayer, mergeLayers, osReleaseFile } from "./system.js";

const RELEASES = `3.25.1 3.24.4 3.23.8 3.22.8 3.21.5 3.20.8 3.19.9 3.18.12 3.17.10 3.16.9 3.15.11 3.14.10 3.13.12 \
3.12.12`.split(" ");
const USERS = [
  "bin:x:1:1:bin:/bin:/sbin/nologin",
  "daemon:x:2:2:daemon:/sbin:/sbin/nologin",
  "mail:x:8:12:mail:/var/mail:/sbin/nologin",
  "guest:x:405:100:guest:/dev/null:/sbin/nologin",
  "nobody:x:65534:65534:nobody:/:/sbin/nologin",
];
const GROUPS = [
  "root:x:0:root",
  "bin:x:1:root,bin,daemon",
  "daemon:x:2:root,bin,daemon",
  "sys:x:3:root,bin",
  "adm:x:4:root,daemon",
  "tty:x:5:",
  "disk:x:6:root",
  "wheel:x:10:root",
  "floppy:x:11:root",
  "mail:x:12:mail",
  "dialout:x:20:root",
  "tape:x:26:root",
  "video:x:27:root",
  "www-data:x:82:",
  "users:x:100:games",
  "nogroup:x:65533:",
  "nobody:x:65534:",
];

/** Commands that mockube has, but the alpine image does not. */
const MISSING_COMMANDS =
  "b2sum column curl dig dircolors file fmt groupadd groupdel host httpd join jq nano sha224sum sha384sum telnet useradd userdel usermod vim";

/** The cron schedule of each folder in /etc/periodic. */
const SCHEDULES: Readonly<Record<string, string>> = {
  "15min": "*/15\t*\t*\t*\t*",
  hourly: "0\t*\t*\t*\t*",
  daily: "0\t2\t*\t*\t*",
  weekly: "0\t3\t*\t*\t6",
  monthly: "0\t5\t1\t*\t*",
};
const PERIODS = Object.keys(SCHEDULES);
const CRONTAB = `# do daily/weekly/monthly maintenance
# min	hour	day	month	weekday	command
${PERIODS.map((period) => `${SCHEDULES[period]}\trun-parts /etc/periodic/${period}\n`).join("")}
`;
const CRON = folder({
  etc: folder({
    crontabs: folder({ root: file(CRONTAB, { mode: 0o600 }) }),
    periodic: folder(Object.fromEntries(PERIODS.map((name) => [name, folder({})]))),
  }),
  var: folder({ spool: folder({ cron: folder({ crontabs: link("/etc/crontabs") }) }) }),
});

/** Builds the base file system for a tag of the alpine image. */
export function alpineSystem(
  tag = "",
  { users = [], groups = [] }: Accounts = {},
  shells: readonly string[] = ["sh", "ash"],
  preinstalled?: readonly string[],
): FolderEntry {
  const version = resolveVersion(tag, RELEASES);
  const base = createBaseLayer({
    shells,
    missingCommands: MISSING_COMMANDS,
    folders: ["media", "mnt", "opt", "run", "sbin", "srv"],
    hasSeparateBin: true,
    users: [...USERS, ...users],
    groups: [...GROUPS, ...groups],
    etc: {
      "alpine-release": file(`${version}\n`),
      "os-release": osReleaseFile({
        NAME: "Alpine Linux",
        ID: "alpine",
        VERSION_ID: version,
        PRETTY_NAME: `Alpine Linux v${version.split(".").slice(0, 2).join(".")}`,
        HOME_URL: "https://alpinelinux.org/",
        BUG_REPORT_URL: "https://gitlab.alpinelinux.org/alpine/aports/-/issues",
      }),
    },
  });
  return mergeLayers(
    base,
    ALPINE_APPLETS,
    CRON,
    createPackageLayer(preinstalled),
    createProgramLayer({ apk: packageManager }),
  );
}

export const ALPINE: ImageCatalogue = {
  "library/alpine": (tag) => ({
    command: ["/bin/sh"],
    omittedEnv: [],
    layer: mergeLayers(alpineSystem(tag), BARE_SYSTEM),
  }),
};
