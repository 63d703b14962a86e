import { nslookup128 } from "../../commands/network/nslookup.js";
import { executable, folder } from "../../files/layer.js";
import type { Image, ImageCatalogue } from "../image.js";
import { BUSYBOX_APPLETS } from "./applets.js";
import { BARE_SYSTEM } from "./packages.js";
import { createBaseLayer, mergeLayers } from "./system.js";

const USERS = [
  "daemon:x:1:1:daemon:/usr/sbin:/bin/false",
  "www-data:x:33:33:www-data:/var/www:/bin/false",
  "nobody:x:65534:65534:nobody:/home:/bin/false",
];
const GROUPS = [
  "root:x:0:",
  "daemon:x:1:",
  "bin:x:2:",
  "sys:x:3:",
  "adm:x:4:",
  "tty:x:5:",
  "disk:x:6:",
  "wheel:x:10:root",
  "www-data:x:33:",
  "users:x:100:",
  "nobody:x:65534:",
];

/** Commands that mockube has, but the busybox image does not. */
const MISSING_COMMANDS =
  "b2sum column curl dig dircolors file fmt getent groupadd groupdel host join jq nano sha224sum sha384sum useradd userdel usermod vim";

const busybox = (): Image => ({
  command: ["sh"],
  layer: mergeLayers(
    createBaseLayer({
      shells: ["sh", "ash"],
      missingCommands: MISSING_COMMANDS,
      folders: ["lib64"],
      hasSeparateBin: true,
      users: USERS,
      groups: GROUPS,
      etc: {},
    }),
    BUSYBOX_APPLETS,
    BARE_SYSTEM,
  ),
  isComplete: true,
});

/**
 * The image for busybox 1.28 and earlier. Unlike in later versions, nslookup applies the DNS search domains as other
 * programs do. That is why DNS tutorials ask for `busybox:1.28`.
 */
const legacyBusybox = (): Image => {
  const base = busybox();
  return { ...base, layer: mergeLayers(base.layer, folder({ bin: folder({ nslookup: executable(nslookup128) }) })) };
};

/** Matches the tags of versions 1.0 to 1.28. */
const LEGACY_TAG = /^1\.(?:1?\d|2[0-8])(?!\d)/;

const byTag = (tag: string): Image => (LEGACY_TAG.test(tag) ? legacyBusybox() : busybox());

export const BUSYBOX: ImageCatalogue = {
  busybox: byTag,
  // These registries stopped updating their busybox image in 2014, so every tag there is a legacy version.
  ...Object.fromEntries(
    ["registry.k8s.io", "k8s.gcr.io", "google-containers", "google_containers"].map((registry) => [
      `${registry}/busybox`,
      legacyBusybox,
    ]),
  ),
};
