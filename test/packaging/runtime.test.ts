import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { ROOT } from "../repository/files.js";
import { elf, machO, universal } from "./binaries.js";
import { project } from "./packages.js";

const script = (name: string) => import(pathToFileURL(path.join(ROOT, "scripts/release", name)).href);
const { tarball } = await script("archives.mjs");
const { lockedPackages, readInstalled } = await script("native-packages.mjs");
const { PLATFORMS } = await script("platform.mjs");
const { readRuntimes } = await script("runtime.mjs");

const binaryFor = (platform: string): Buffer =>
  (platform.startsWith("linux") ? elf : machO)(platform.replace(/.*-/, ""));

function distribution(binary: Buffer, major = 26): { folder: string } {
  const folder = project({
    "bin/node": "",
    LICENSE: "Node.js is licensed",
    "include/node/node_version.h": `#define NODE_MAJOR_VERSION ${major}\n`,
  });
  writeFileSync(path.join(folder, "bin/node"), binary);
  return { folder };
}

/** A clone whose lock file has the checksums of fake native packages, which have this binary. */
async function cloneFor(platform: string, binary = binaryFor(platform)) {
  const contents = {
    "@lydell/node-pty": { "index.js": "" },
    [`@lydell/node-pty-${platform}`]: {
      [`prebuilds/${platform}/pty.node`]: binary,
      ...(platform.startsWith("darwin") && { [`prebuilds/${platform}/spawn-helper`]: binary }),
    },
    "better-sqlite3": {
      [`prebuilds/${platform}.node`]: binary,
      "prebuilds/win32-x64.node": "MZ",
      "deps/sqlite3.c": "",
    },
  };
  const tarballs = new Map<string, Uint8Array>();
  const packages: Record<string, object> = {};
  for (const [name, files] of Object.entries(contents)) {
    const content = await tarball(Object.entries(files), { folder: "package", isProgram: () => false });
    tarballs.set(name, content);
    const integrity = `sha512-${createHash("sha512").update(content).digest("base64")}`;
    packages[`node_modules/${name}`] = { version: "1.0.0", integrity };
  }
  const root = project({
    "package.json": readFileSync(path.join(ROOT, "package.json"), "utf8"),
    "package-lock.json": JSON.stringify({ packages }),
  });
  const download = (_root: string, wanted: { name: string }[]) => wanted.map(({ name }) => tarballs.get(name));
  return { root, tarballs, read: (...distributions: object[]) => readRuntimes(root, distributions, download) };
}

const mac = await cloneFor("darwin-arm64");

describe("the runtime from a Node distribution", () => {
  it.each([
    ["linux-x64", "manylinux_2_28_x86_64"],
    ["linux-arm64", "manylinux_2_28_aarch64"],
    ["darwin-x64", "macosx_13_0_x86_64"],
    ["darwin-arm64", "macosx_13_0_arm64"],
  ])("recognizes %s", async (platform, wheelPlatform) => {
    const { read } = await cloneFor(platform);
    expect(await read(distribution(binaryFor(platform)))).toMatchObject([{ platform, wheelPlatform }]);
  });
  it("has only its platform's binaries, as executable files", async () => {
    const [{ files, programs }] = await mac.read(distribution(machO("arm64")));
    expect([...programs]).toEqual([
      "runtime/node",
      "node_modules/@lydell/node-pty-darwin-arm64/prebuilds/darwin-arm64/pty.node",
      "node_modules/@lydell/node-pty-darwin-arm64/prebuilds/darwin-arm64/spawn-helper",
      "node_modules/better-sqlite3/prebuilds/darwin-arm64.node",
    ]);
    expect(new Set(files.keys())).toEqual(
      new Set([...programs, "runtime/LICENSE", "node_modules/@lydell/node-pty/index.js"]),
    );
  });
  it("needs --platform for a universal binary", async () => {
    const node = distribution(universal(machO("x64"), machO("arm64", undefined, 0x0f_0000)));
    await expect(mac.read(node)).rejects.toThrow("is for darwin-x64 and darwin-arm64: choose one with --platform");
    expect(await mac.read({ ...node, platform: "darwin-arm64" })).toMatchObject([
      { wheelPlatform: "macosx_15_0_arm64" },
    ]);
  });
  it.each([
    ["an empty file", Buffer.alloc(0)],
    ["a script", Buffer.from("#!/bin/sh\nexec nodejs\n")],
    ["a truncated ELF file", elf("x64").subarray(0, -1)],
    ["a truncated Mach-O file", machO("x64").subarray(0, -1)],
    ["another architecture", elf("s390x")],
    ["a Node for musl", elf("x64", ["libc.musl-x86_64.so.1"])],
  ])("refuses %s", async (_, binary) => {
    await expect(mac.read(distribution(binary))).rejects.toThrow(
      "node is not a complete binary for macOS or for Linux",
    );
  });
  it.each([
    ["libnode.so.127", elf("x64", ["libnode.so.127", "libc.so.6"])],
    ["@rpath/libuv.1.dylib", machO("arm64", "@rpath/libuv.1.dylib")],
  ])("refuses a Node that needs %s", async (library, binary) => {
    await expect(mac.read(distribution(binary))).rejects.toThrow(`other machines do not have: ${library}.`);
  });
  it("refuses a Node that is too old", async () => {
    await expect(mac.read(distribution(machO("arm64"), 25))).rejects.toThrow("has Node 25, but mockube needs >=26.0.0");
  });
  it.each(["bin/node", "LICENSE", "include/node/node_version.h"])("names a missing %s", async (name) => {
    const node = distribution(machO("arm64"));
    rmSync(path.join(node.folder, name));
    await expect(mac.read(node)).rejects.toThrow(path.join(node.folder, name));
  });
  it("refuses a Node that is not for --platform, and two for one platform", async () => {
    const node = distribution(elf("arm64"));
    await expect(mac.read({ ...node, platform: "darwin-arm64" })).rejects.toThrow(
      "is for linux-arm64, not for darwin-arm64",
    );
    await expect(mac.read(node, node)).rejects.toThrow("more than one --node is for linux-arm64");
  });
});

describe("the native packages", () => {
  it("refuses a download that differs from the lock file", async () => {
    const { read, tarballs } = await cloneFor("linux-arm64");
    tarballs.set("better-sqlite3", Buffer.from("changed"));
    await expect(read(distribution(elf("arm64")))).rejects.toThrow(
      /better-sqlite3@1.0.0 has the checksum .* but package-lock/,
    );
  });
  it("refuses a binary for another architecture", async () => {
    const { read } = await cloneFor("linux-arm64", elf("x64"));
    await expect(read(distribution(elf("arm64")))).rejects.toThrow("pty.node is for linux-x64, not for linux-arm64");
  });
  it("asks for npm ci if another version is installed", () => {
    const root = project({ "node_modules/@lydell/node-pty/package.json": '{"version":"0.9.0"}' });
    const packages = lockedPackages(mac.root, { platform: "darwin-arm64" });
    expect(() => readInstalled(root, packages)).toThrow("@lydell/node-pty 1.0.0 is not installed. Run `npm ci`");
  });
  it.each<string>(PLATFORMS)("finds those for %s in the repository's lock file", (platform) => {
    for (const { integrity } of lockedPackages(ROOT, { platform })) expect(integrity).toMatch(/^sha512-\S+$/);
  });
});
