import type { IncomingMessage } from "node:http";

/** A connection to an API server, with a user's credentials. `remoteServer` in cluster/remote.ts makes one from a kubeconfig. */
export interface ApiConnection {
  /** Resolves when an answer begins, with any status. `patience`: the time limit in milliseconds for that, and for each pause in the answer. */
  ask(method: string, path: string, asking?: AskedOptions): Promise<IncomingMessage>;
}

interface AskedOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly patience?: number;
  /** Aborts the request, and its response. */
  readonly signal?: AbortSignal;
}

/** Resolves after this time, or when the signal is given. */
export type Pause = (ms: number, signal?: AbortSignal) => Promise<void>;
