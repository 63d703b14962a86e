import { file } from "../../files/layer.js";
import type { ImageCatalogue } from "../image.js";
import { APT, DEBIAN_FOLDERS, DEBIAN_GROUPS, DEBIAN_MISSING_COMMANDS, DEBIAN_USERS } from "./debian.js";
import { BARE_SYSTEM, createPackageLayer } from "./packages.js";
import { UBUNTU_SKEL } from "./skel.js";
import { createBaseLayer, mergeLayers, osReleaseFile } from "./system.js";

/** Ubuntu releases, newest first, each with the Debian release that it is based on. */
const RELEASES = [
  { version: "26.04", fullVersion: "26.04 LTS", name: "Resolute Raccoon", debian: "forky" },
  { version: "25.10", fullVersion: "25.10", name: "Questing Quokka", debian: "forky" },
  { version: "25.04", fullVersion: "25.04", name: "Plucky Puffin", debian: "trixie" },
  { version: "24.04", fullVersion: "24.04.3 LTS", name: "Noble Numbat", debian: "trixie" },
  { version: "22.04", fullVersion: "22.04.5 LTS", name: "Jammy Jellyfish", debian: "bookworm" },
  { version: "20.04", fullVersion: "20.04.6 LTS", name: "Focal Fossa", debian: "bullseye" },
  { version: "18.04", fullVersion: "18.04.6 LTS", name: "Bionic Beaver", debian: "buster" },
] as const;
/** The LTS release that `latest` and unknown tags refer to. */
const LATEST = "24.04";

const codename = (name: string): string => name.split(" ")[0].toLowerCase();

function findRelease(tag: string): (typeof RELEASES)[number] {
  const tagged = RELEASES.find(({ version, name }) => tag.startsWith(version) || tag.startsWith(codename(name)));
  return tagged ?? RELEASES.find(({ version }) => version === LATEST) ?? RELEASES[0];
}

export const UBUNTU: ImageCatalogue = {
  "library/ubuntu": (tag) => {
    const { version, fullVersion, name, debian } = findRelease(tag);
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
    const baseSystem = createBaseLayer({
      shells: ["bash", "sh", "dash"],
      missingCommands: DEBIAN_MISSING_COMMANDS,
      folders: DEBIAN_FOLDERS,
      users,
      groups,
      etc,
    });
    return {
      command: ["/bin/bash"],
      omittedEnv: [],
      layer: mergeLayers(baseSystem, UBUNTU_SKEL, createPackageLayer(["procps"]), APT, BARE_SYSTEM),
    };
  },
};
