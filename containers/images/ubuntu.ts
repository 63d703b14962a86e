import { file } from "../files/layer.js";
import { APT, DEBIAN_FOLDERS, DEBIAN_GROUPS, DEBIAN_LACKS, DEBIAN_USERS } from "./debian.js";
import type { ImageCatalogue } from "./image.js";
import { packages } from "./packages.js";
import { UBUNTU_SKEL } from "./skel.js";
import { layers, osReleaseFile, system } from "./system.js";

/** Ubuntu releases, newest first, each with its base Debian release. The tag `latest` means the newest LTS release. */
const RELEASES = [
  ["26.04", "26.04 LTS", "Resolute Raccoon", "forky"],
  ["25.10", "25.10", "Questing Quokka", "forky"],
  ["25.04", "25.04", "Plucky Puffin", "trixie"],
  ["24.04", "24.04.3 LTS", "Noble Numbat", "trixie"],
  ["22.04", "22.04.5 LTS", "Jammy Jellyfish", "bookworm"],
  ["20.04", "20.04.6 LTS", "Focal Fossa", "bullseye"],
  ["18.04", "18.04.6 LTS", "Bionic Beaver", "buster"],
] as const;
const LATEST = "24.04";

const codename = (name: string): string => name.split(" ")[0].toLowerCase();

export const UBUNTU: ImageCatalogue = {
  "library/ubuntu": (tag) => {
    const found = RELEASES.find(([version, , name]) => tag.startsWith(version) || tag.startsWith(codename(name)));
    const [version, fullVersion, name, debian] =
      found ?? RELEASES.find(([candidate]) => candidate === LATEST) ?? RELEASES[0];
    const values = {
      PRETTY_NAME: `Ubuntu ${fullVersion}`,
      NAME: "Ubuntu",
      VERSION_ID: version,
      VERSION: `${fullVersion} (${name})`,
      VERSION_CODENAME: codename(name),
      ID: "ubuntu",
      ID_LIKE: "debian",
      HOME_URL: "https://www.ubuntu.com/",
      SUPPORT_URL: "https://help.ubuntu.com/",
      BUG_REPORT_URL: "https://bugs.launchpad.net/ubuntu/",
      UBUNTU_CODENAME: codename(name),
    };
    const users = [...DEBIAN_USERS, "ubuntu:x:1000:1000:Ubuntu:/home/ubuntu:/bin/bash"];
    const etc = { debian_version: file(`${debian}/sid\n`), "os-release": osReleaseFile(values) };
    const groups = [...DEBIAN_GROUPS, "ubuntu:x:1000:"];
    const baseSystem = system({
      shells: ["bash", "sh", "dash"],
      missingCommands: DEBIAN_LACKS,
      folders: DEBIAN_FOLDERS,
      users,
      groups,
      etc,
    });
    return { command: ["/bin/bash"], layer: layers(baseSystem, UBUNTU_SKEL, packages(["procps"]), APT) };
  },
};
