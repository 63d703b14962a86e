/** Saves the open descriptors of a container's processes, and opens them again in a copy. */
import { tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import type { SavedDescriptor } from "../../kernel/checkpoint/saved-process.js";
import { type Opener, open } from "../../kernel/open.js";
import { DEV_NULL, type Descriptor } from "../../kernel/streams/descriptor.js";
import { heldLock, tryLock } from "../../kernel/streams/locks.js";
import { pipe } from "../../kernel/streams/pipe.js";

type Streams = ReadonlyMap<number, Descriptor>;

const findNumber = (streams: Streams | undefined, descriptor: Descriptor): number | undefined =>
  [...(streams ?? [])].find(([, stream]) => stream === descriptor)?.[0];

export class DescriptorSaver {
  /** Set if a descriptor is a socket, or a file that is no longer at its path. */
  hasFailed = false;
  private readonly saved = new Map<Descriptor, SavedDescriptor>();
  private readonly pipes = new Map<object, readonly Uint8Array[]>();

  constructor(
    private readonly root: ProcessFiles,
    private readonly streams: Streams,
  ) {}

  save(descriptor: Descriptor, hookStreams: Streams | undefined): SavedDescriptor {
    const saved = this.saved.get(descriptor) ?? this.describe(descriptor, hookStreams);
    if (saved) this.saved.set(descriptor, saved);
    else this.hasFailed = true;
    return saved ?? { kind: "null" };
  }

  private describe(descriptor: Descriptor, hookStreams: Streams | undefined): SavedDescriptor | undefined {
    if (descriptor === DEV_NULL) return { kind: "null" };
    const containerFd = findNumber(this.streams, descriptor);
    if (containerFd !== undefined) return { kind: "container", fd: containerFd };
    const hookFd = findNumber(hookStreams, descriptor);
    if (hookFd !== undefined) return { kind: "hook", fd: hookFd };

    const { origin, file, sink } = descriptor;
    if (origin?.kind === "pipe") {
      const unread = this.pipes.getOrInsertComputed(origin.pipe, () => origin.pipe.listUnread());
      return { kind: "pipe", unread, isWriter: sink !== undefined };
    }
    const position = origin?.position();
    if (!origin || position === undefined) return undefined;
    if (file && tryCall(() => this.root.stat(origin.path).inode) !== file.stat().inode) return undefined;
    const { read, write, append } = origin.flags;
    return { kind: "path", path: origin.path, flags: { read, write, append }, position, lock: file && heldLock(file) };
  }
}

export class DescriptorRestorer {
  private readonly restored = new Map<SavedDescriptor, Descriptor>();
  private readonly pipes = new Map<readonly Uint8Array[], ReturnType<typeof pipe>>();
  /** Keeps each descriptor open until the processes have taken theirs. */
  private readonly held: Descriptor[] = [];

  constructor(
    private readonly opener: Opener,
    private readonly streams: Streams,
    private readonly hookStreams?: Streams,
  ) {}

  restore(saved: SavedDescriptor): Descriptor {
    return this.restored.getOrInsertComputed(saved, () => this.hold(this.create(saved)));
  }

  /** This closes the ends of pipes that were closed in the origin. */
  release(): void {
    for (const descriptor of this.held.splice(0)) descriptor.release();
  }

  private hold(descriptor: Descriptor): Descriptor {
    descriptor.retain();
    this.held.push(descriptor);
    return descriptor;
  }

  private create(saved: SavedDescriptor): Descriptor {
    switch (saved.kind) {
      case "null":
        return DEV_NULL;
      case "container":
      case "hook":
        return (saved.kind === "hook" ? this.hookStreams : this.streams)?.get(saved.fd) ?? DEV_NULL;
      case "pipe": {
        const ends = this.pipes.getOrInsertComputed(saved.unread, () => pipe(saved.unread));
        const [reader, writer] = [this.hold(ends.reader), this.hold(ends.writer)];
        return saved.isWriter ? writer : reader;
      }
      case "path":
        return this.reopen(saved);
    }
  }

  private reopen({ path, flags, position, lock }: SavedDescriptor & { readonly kind: "path" }): Descriptor {
    const descriptor = tryCall(() => open(this.opener, path, flags, position));
    if (lock && descriptor?.file) tryLock(descriptor.file, lock === "shared");
    // Another container may have removed the file since the copy. No process could have found it by its path either.
    return descriptor ?? DEV_NULL;
  }
}
