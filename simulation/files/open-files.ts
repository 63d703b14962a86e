/** Tracks the files that pods have open on a disk, so that they can be replaced on Windows too. */

import { closeSync, fstatSync, linkSync, lstatSync, openSync, renameSync, type Stats, unlinkSync } from "node:fs";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { SystemError } from "../errors.js";

/** The descriptor can change between two calls, so every read and write must give its position. */
class HostDescriptor {
  private descriptor: number | undefined;

  constructor(private readonly flags: number) {}

  get fd(): number {
    if (this.descriptor === undefined) throw new SystemError("EIO");
    return this.descriptor;
  }

  stat(): Stats | undefined {
    return this.descriptor === undefined ? undefined : fstatSync(this.descriptor);
  }

  hasInode(inode: bigint): boolean {
    return this.descriptor !== undefined && fstatSync(this.descriptor, { bigint: true }).ino === inode;
  }

  attach(hostPath: string): void {
    this.descriptor = openSync(hostPath, this.flags);
  }

  detach(): void {
    const { descriptor } = this;
    this.descriptor = undefined;
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

export class OpenFiles {
  private readonly files = new Set<HostDescriptor>();

  open(hostPath: string, flags: number): HostDescriptor {
    const file = new HostDescriptor(flags);
    file.attach(hostPath);
    this.files.add(file);
    return file;
  }

  close(file: HostDescriptor): void {
    this.files.delete(file);
    file.detach();
  }

  /**
   * Renames a file over a file that may be open. Its descriptors are closed meanwhile, and a hard link keeps the old
   * content for them. Moving the old file aside would be simpler, but a crash could then leave no file at `target`.
   */
  replace(source: string, target: string, scratchPath: string): void {
    const { ino } = lstatSync(target, { bigint: true });
    const files = [...this.files].filter((file) => file.hasInode(ino));
    if (files.length === 0) {
      renameSync(source, target);
      return;
    }
    linkSync(target, scratchPath);
    try {
      for (const file of files) file.detach();
      renameSync(source, target);
    } finally {
      // The caller needs the result of the rename. A detached file reports EIO, and the next start removes the link.
      unlessThrows(() => {
        for (const file of files) file.attach(scratchPath);
        unlinkSync(scratchPath);
      });
    }
  }
}
