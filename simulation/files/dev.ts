import { SystemError } from "../errors.js";
import { type DeviceEntry, folder, link } from "./layer.js";
import { memoryVolume } from "./memory.js";
import type { ContainerVolume } from "./node.js";
import type { FileQuota } from "./quota.js";

/** The maximum size of one read from a device such as /dev/zero. */
const MAX_READ_BYTES = 1024 * 1024;
const CAPACITY_BYTES = 64 * 1024 * 1024;

const device = (read: DeviceEntry["read"], write: DeviceEntry["write"] = () => {}): DeviceEntry => ({
  kind: "device",
  read,
  write,
});
const readNothing = (): Uint8Array => new Uint8Array();
const readZeros = (length: number): Uint8Array => new Uint8Array(Math.min(length, MAX_READ_BYTES));
/** The random device. Reads are capped at 64 KiB, the limit of `getRandomValues`. */
const randomDevice = device((length) => crypto.getRandomValues(new Uint8Array(Math.min(length, 65_536))));
const fullDevice = device(readZeros, () => {
  throw new SystemError("ENOSPC");
});

const DEVICES = folder({
  fd: link("/proc/self/fd"),
  full: fullDevice,
  null: device(readNothing),
  ptmx: link("pts/ptmx"),
  pts: folder({}),
  random: randomDevice,
  shm: folder({}, { mode: 0o1777 }),
  stderr: link("/proc/self/fd/2"),
  stdin: link("/proc/self/fd/0"),
  stdout: link("/proc/self/fd/1"),
  tty: device(readNothing),
  urandom: randomDevice,
  zero: device(readZeros),
});

/** Creates `/dev`, with the devices that container runtimes provide. */
export const devVolume = (now: () => number, quota?: FileQuota): ContainerVolume =>
  memoryVolume({ layer: DEVICES, capacityBytes: CAPACITY_BYTES, quota, now });
