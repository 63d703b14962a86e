/**
 * Provides agnhost's `/localhost.crt` and `/localhost.key`. They are generated on first read, so that no private key is
 * checked into this repository.
 */
import { type FileEntry, file } from "../../files/layer.js";
import type { TlsIdentity } from "../../kernel/network/secure.js";
import { selfSignedIdentity } from "./self-signed.js";

let identity: TlsIdentity | undefined;

const lazyPemFile = (part: "cert" | "key"): FileEntry => ({
  ...file(""),
  get content() {
    identity ??= selfSignedIdentity();
    return identity[part];
  },
});

export const LOCALHOST_TLS_FILES: Readonly<Record<string, FileEntry>> = {
  "localhost.crt": lazyPemFile("cert"),
  "localhost.key": lazyPemFile("key"),
};
