import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, it } from "vitest";
import { loadPty } from "../../../host/processes/pty.js";

/** Writes the memory map of a process that has loaded a library. */
function mapsWith(library: string): string {
  const file = path.join(mkdtempSync(path.join(inject("scratch"), "maps-")), "maps");
  writeFileSync(file, `7f00-7f10 r-xp 00000000 08:01 42   ${library}\n7ff0-7fff rw-p 00000000 00:00 0   [stack]\n`);
  return file;
}

describe("loadPty", () => {
  it.each(["/lib/ld-musl-x86_64.so.1", "/lib/ld-musl-aarch64.so.1 (deleted)", "/usr/lib/x86_64-linux-musl/libc.so"])(
    "does not load the binary for glibc into a process with %s",
    async (library) => expect(await loadPty(mapsWith(library))).toBe("musl"),
  );
  it.each(["/usr/lib/x86_64-linux-gnu/libc.so.6", "/usr/lib64/libc-2.28.so", "/opt/musl/bin/node"])(
    "loads it into a process with %s",
    async (library) => expect(await loadPty(mapsWith(library))).toHaveProperty("spawn"),
  );
  it("loads it on a system without /proc", async () => {
    expect(await loadPty(path.join(inject("scratch"), "no-maps"))).toHaveProperty("spawn");
  });
});
