import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import type { Folders } from "../folders/index.js";
import type { CredentialState } from "./plan.js";

/** The credentials of one pod, by the ID of the podCertificate volume source. */
type StatesBySource = Readonly<Record<string, CredentialState | undefined>>;

const FILE = "certificates.json";

/**
 * Saves each pod's private keys and certificates in the pod's folder. Projected files exist only in memory. Without
 * this store, a running pod would lose its credentials when the cluster restarts, or in a fork that has no signer to
 * issue new ones.
 */
export class CredentialStore {
  private readonly pods = new Map<string, StatesBySource>();

  constructor(private readonly folders: Pick<Folders, "path"> | undefined) {}

  get(uid: string, source: string): CredentialState {
    return this.load(uid)[source] ?? {};
  }

  set(uid: string, source: string, state: CredentialState): void {
    const states = { ...this.load(uid), [source]: state };
    this.pods.set(uid, states);
    const folder = this.folders?.path("pod", uid);
    if (!folder) return;
    const file = join(folder, FILE);
    mkdirSync(folder, { recursive: true });
    replaceFileSync(file, JSON.stringify(states), { mode: 0o600 });
  }

  /** Drops a deleted pod from memory. Its file is removed with its folder. */
  forget(uid: string): void {
    this.pods.delete(uid);
  }

  private load(uid: string): StatesBySource {
    const states = this.pods.get(uid) ?? this.readFile(uid);
    this.pods.set(uid, states);
    return states;
  }

  private readFile(uid: string): StatesBySource {
    const { folders } = this;
    if (!folders) return {};
    // Without a readable file, the pod requests new certificates.
    return { ...unlessThrows(() => JSON.parse(readFileSync(join(folders.path("pod", uid), FILE), "utf8"))) };
  }
}
