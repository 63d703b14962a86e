/** Images for debugging a cluster. */
import { alpineSystem } from "../base/alpine.js";
import { ALL_PACKAGES } from "../base/packages.js";
import type { ImageCatalogue } from "../image.js";

/** An empty tag selects the newest Alpine release. */
const NEWEST = "";
const NO_EXTRA_ACCOUNTS = {};
const ALPINE_SHELLS = ["sh", "ash"];
const CURL_ACCOUNTS = {
  users: ["curl_user:x:100:101:Linux User,,,:/home/curl_user:/sbin/nologin"],
  groups: ["curl_group:x:101:"],
};

const withBash = (preinstalled?: readonly string[]) =>
  alpineSystem(NEWEST, NO_EXTRA_ACCOUNTS, [...ALPINE_SHELLS, "bash"], preinstalled);

export const TOOLS: ImageCatalogue = {
  "curlimages/curl": () => ({
    entrypoint: ["curl"],
    command: ["--help"],
    runsArguments: true,
    uid: 100,
    layer: alpineSystem(NEWEST, CURL_ACCOUNTS, ALPINE_SHELLS, ["curl"]),
  }),
  "library/bash": () => ({ command: ["bash"], layer: withBash() }),
  "radial/busyboxplus": () => ({
    command: ["sh"],
    layer: alpineSystem(NEWEST, NO_EXTRA_ACCOUNTS, ALPINE_SHELLS, ["curl"]),
  }),
  "nicolaka/netshoot": () => ({ command: ["bash"], layer: withBash(ALL_PACKAGES) }),
};
