/** Which resolver a program has, and how that resolver words a failed lookup. */
import type { ProcessFiles } from "../../files/files.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import { type DnsFailure, isOutage, type ResolverKind } from "./search.js";

const ALPINE_RELEASE_FILE = "/etc/alpine-release";
const FIRST_EPHEMERAL_PORT = 32_768;
const EPHEMERAL_PORT_COUNT = 28_232;

const goPrograms = new WeakSet<Process>();

/** Declares that a program resolves names itself, whatever C library its image has. */
export const useGoResolver = (process: Process): void => void goPrograms.add(process);

/** Returns undefined unless the image is based on Alpine, whose C library is musl. */
const readAlpineRelease = (files: ProcessFiles): string | undefined =>
  runUnobserved(files, () =>
    files.kind(ALPINE_RELEASE_FILE) === "file" && files.may(ALPINE_RELEASE_FILE, "read")
      ? Buffer.from(files.read(ALPINE_RELEASE_FILE)).toString()
      : undefined,
  );

export function resolverOf(process: Process): ResolverKind {
  if (goPrograms.has(process)) return "go";
  return readAlpineRelease(process.files) === undefined ? "glibc" : "musl";
}

/** The errors of getaddrinfo. */
const EAI = { NONAME: -2, AGAIN: -3, NODATA: -5 } as const;

function describeGlibcFailure(failure: DnsFailure): readonly [errno: number, reason: string] {
  if (failure === "NODATA") return [EAI.NODATA, "No address associated with hostname"];
  const isTemporary = ["SERVFAIL", "REFUSED", "NOTIMP", "TIMEOUT"].includes(failure);
  return isTemporary ? [EAI.AGAIN, "Temporary failure in name resolution"] : [EAI.NONAME, "Name or service not known"];
}

function describeMuslFailure(failure: DnsFailure, alpineRelease: string): readonly [errno: number, reason: string] {
  if (isOutage(failure)) return [EAI.AGAIN, "Try again"];
  // musl has had EAI_NODATA since 1.2.4, which came with Alpine 3.18.
  const hasNoData = !/^3\.(?:\d|1[0-7])\b/.test(alpineRelease);
  return failure === "NODATA" && hasNoData
    ? [EAI.NODATA, "Name has no usable address"]
    : [EAI.NONAME, "Name does not resolve"];
}

function describeGoFailure(
  { machine, random }: Process,
  host: string,
  failure: DnsFailure,
  nameServer: string,
): string {
  const server = nameServer.includes(":") ? `[${nameServer}]:53` : `${nameServer}:53`;
  const prefix = `lookup ${host} on ${server}`;
  if (failure !== "TIMEOUT") return `${prefix}: ${isOutage(failure) ? "server misbehaving" : "no such host"}`;
  const port = FIRST_EPHEMERAL_PORT + random.below(EPHEMERAL_PORT_COUNT);
  return `${prefix}: read udp ${machine.network.address}:${port}->${server}: i/o timeout`;
}

/** Thrown if a host name does not resolve to any IP address. The message is Go's in a Go program, and otherwise Node's. */
export class NameResolutionError extends Error {
  /** What getaddrinfo returns. */
  readonly errno: number;
  /** What gai_strerror says about `errno` in the image's C library. */
  readonly reason: string;
  /** Node's name for `errno`. */
  readonly code: "ENOTFOUND" | "EAI_AGAIN";

  constructor(
    process: Process,
    readonly host: string,
    readonly failure: DnsFailure,
    nameServer = "127.0.0.1",
  ) {
    super();
    const alpineRelease = readAlpineRelease(process.files);
    [this.errno, this.reason] =
      alpineRelease === undefined ? describeGlibcFailure(failure) : describeMuslFailure(failure, alpineRelease);
    this.code = this.errno === EAI.AGAIN ? "EAI_AGAIN" : "ENOTFOUND";
    this.message = goPrograms.has(process)
      ? describeGoFailure(process, host, failure, nameServer)
      : `getaddrinfo ${this.code} ${host}`;
  }
}
