// Decides what a binary needs from the machine that it runs on.

/** Node's libraries that a manylinux wheel may expect of the system (PEP 600), in the system's own folders. */
const LINUX_LIBRARY =
  /^(linux-vdso|(\/usr)?\/lib(64)?\/([\w-]+-linux-gnu\/)?(ld-linux[\w-]*|lib(c|m|dl|rt|pthread|gcc_s|atomic|stdc\+\+)))\.so\.\d+$/;
const MACOS_LIBRARY = /^\/(usr\/lib|System)\//;

/** The loaded libraries that are not part of every system, such as Debian's libnode or Homebrew's OpenSSL. */
export const foreignLibraries = (platform, libraries) =>
  libraries.filter((file) => !(platform === "darwin" ? MACOS_LIBRARY : LINUX_LIBRARY).test(file));

/** The minor versions of glibc 2 that the symbols of an ELF file name. */
const glibcVersions = (binary) =>
  [...binary.toString("latin1").matchAll(/\0GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor));

const MACH_O = { universal: 0xcafebabe, headerSize: 32, buildVersion: 0x32, versionMin: 0x24 };

/** The first major version of macOS whose releases all run this Mach-O file. Source: mach-o/loader.h */
function macosVersion(binary) {
  const start = binary.readUInt32BE(0) === MACH_O.universal ? binary.readUInt32BE(16) : 0;
  let at = start + MACH_O.headerSize;
  for (let left = binary.readUInt32LE(start + 16); left > 0; left--) {
    const command = binary.readUInt32LE(at);
    if (command === MACH_O.buildVersion || command === MACH_O.versionMin)
      // 16 bits of major version, then the minor version and the patch
      return Math.ceil(binary.readUInt32LE(at + (command === MACH_O.buildVersion ? 12 : 8)) / 0x10000);
    at += binary.readUInt32LE(at + 4);
  }
  throw new Error("a binary does not say which macOS it needs");
}

/** The platform tag of a wheel with these binaries. pip knows only the major versions of macOS 11 and later. */
export function wheelPlatform(platform, arch, binaries) {
  if (platform === "darwin")
    return `macosx_${Math.max(11, ...binaries.map(macosVersion))}_0_${arch === "x64" ? "x86_64" : "arm64"}`;
  return `manylinux_2_${Math.max(17, ...binaries.flatMap(glibcVersions))}_${arch === "x64" ? "x86_64" : "aarch64"}`;
}
