/** Images for debugging a cluster. */
import { alpineSystem } from "./alpine.js";
import type { ImageCatalogue } from "./image.js";
import { ALL_PACKAGES } from "./packages.js";

const withBash = (preinstalled?: readonly string[]) => alpineSystem("", {}, ["sh", "ash", "bash"], preinstalled);

export const TOOLS: ImageCatalogue = {
  "curlimages/curl": () => ({
    entrypoint: ["curl"],
    command: ["--help"],
    runsArguments: true,
    uid: 100,
    layer: alpineSystem(
      "",
      { users: ["curl_user:x:100:101:Linux User,,,:/home/curl_user:/sbin/nologin"], groups: ["curl_group:x:101:"] },
      ["sh", "ash"],
      ["curl"],
    ),
  }),
  "library/bash": () => ({ command: ["bash"], layer: withBash() }),
  "radial/busyboxplus": () => ({ command: ["sh"], layer: alpineSystem("", {}, ["sh", "ash"], ["curl"]) }),
  "nicolaka/netshoot": () => ({ command: ["bash"], layer: withBash(ALL_PACKAGES) }),
};
