/** The TLS certificates of agnhost's servers. Source: Go's crypto/tls LoadX509KeyPair. */

import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { ProcessEnded, SystemError } from "../../errors.js";
import { createTlsAcceptor, type TlsIdentity } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import { writeKlog } from "../go/log.js";

export const TLS_FLAGS = { "tls-cert-file": "", "tls-private-key-file": "" };

/** The flags of klog, which every command has. Source: component-base/logs. */
export const LOG_FLAGS = { v: 0, vmodule: "", "log-flush-frequency": "5s", "logging-format": "text" };

/** The exit code of klog's fatal errors. */
export const FATAL_EXIT_CODE = 255;

function requirePem(text: Uint8Array, description: string): void {
  if (!Buffer.from(text).includes("-----BEGIN "))
    throw new Error(`tls: failed to find any PEM data in ${description} input`);
}

/**
 * Loads the certificate and key. On failure, logs a fatal error and returns undefined. `sourceLocation` is the Go file
 * and line to show in that log entry.
 */
export async function loadTlsIdentity(
  process: Process,
  flags: Readonly<typeof TLS_FLAGS>,
  sourceLocation: string,
): Promise<TlsIdentity | undefined> {
  const read = (path: string): Uint8Array => {
    const text = resultOrError(SystemError, () => process.files.read(path));
    if (text instanceof SystemError) throw new Error(`open ${path}: ${text.message.toLowerCase()}`);
    return text;
  };
  try {
    const identity = { cert: read(flags["tls-cert-file"]), key: read(flags["tls-private-key-file"]) };
    requirePem(identity.cert, "certificate");
    requirePem(identity.key, "key");
    // Called only for validation: it throws if the key pair is unusable.
    createTlsAcceptor(identity, () => {});
    return identity;
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    const { message } = error as Error;
    const goMessage = message.includes("key values mismatch") ? "tls: private key does not match public key" : message;
    await writeKlog(process, goMessage, "F", sourceLocation);
    return undefined;
  }
}
