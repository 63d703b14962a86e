import type { RandomStream } from "../../api/machinery/random-stream.js";
import { SystemError } from "../errors.js";
import { type DeviceEntry, folder, link } from "./layer.js";
import { memoryVolume } from "./memory.js";
import type { ContainerVolume } from "./node.js";
import type { FileQuota } from "./quota.js";

/** The maximum size of one read from a device such as /dev/zero. */
const MAX_READ_BYTES = 1024 * 1024;
const MAX_RANDOM_READ_BYTES = 64 * 1024;
const CAPACITY_BYTES = 64 * 1024 * 1024;

const device = (read: DeviceEntry["read"], write: DeviceEntry["write"] = () => {}): DeviceEntry => ({
  kind: "device",
  read,
  write,
});
const readNothing = (): Uint8Array => new Uint8Array();
const readZeros = (length: number): Uint8Array => new Uint8Array(Math.min(length, MAX_READ_BYTES));
const fullDevice = device(readZeros, () => {
  throw new SystemError("ENOSPC");
});

const DEVICES = {
  fd: link("/proc/self/fd"),
  full: fullDevice,
  null: device(readNothing),
  ptmx: link("pts/ptmx"),
  pts: folder({}),
  shm: folder({}, { mode: 0o1777 }),
  stderr: link("/proc/self/fd/2"),
  stdin: link("/proc/self/fd/0"),
  stdout: link("/proc/self/fd/1"),
  tty: device(readNothing),
  zero: device(readZeros),
};

/** Creates `/dev`, with the devices that container runtimes provide. */
export function devVolume(now: () => number, stream: RandomStream, quota?: FileQuota): ContainerVolume {
  const random = device((length) => stream.bytes(Math.min(length, MAX_RANDOM_READ_BYTES)));
  const layer = folder({ ...DEVICES, random, urandom: random });
  return memoryVolume({ layer, capacityBytes: CAPACITY_BYTES, quota, now });
}
