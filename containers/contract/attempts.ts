/** What the kubelet is told about a program's attempts, such as connections and logins, for `mockube why`. */
import type { ResourceAccess } from "../../api/kinds/rbac/rules.js";
import type { Errno } from "./errno.js";

/** `policies` select the client (for `Egress`) or the endpoint (for `Ingress`), and none of them allows the traffic. */
export interface PolicyRefusal {
  readonly reason: "policy";
  readonly direction: "Egress" | "Ingress";
  readonly policies: readonly string[];
  readonly endpoint: NetworkAddress;
  /** The source address that the endpoint sees, if the client's address is translated. */
  readonly as?: string | undefined;
}

export type NetworkRefusal =
  /** `noRoute` means that kube-proxy has no rule for the port, or that no pod has the address. */
  /** `isUnsearched` is set if the resolver has queried a relative name only as it was written. */
  | { readonly reason: "noName"; readonly isUnsearched?: true }
  | { readonly reason: "noAnswer" | "noRoute" | "noEndpoint" }
  /** The name server has answered with an error, such as SERVFAIL, that does not say whether the name exists. */
  | { readonly reason: "dnsError"; readonly rcode: string }
  /** `open` is undefined if the pod has a local process, whose sockets are not known. */
  | {
      readonly reason: "closed";
      readonly endpoint: NetworkAddress;
      readonly open: readonly NetworkAddress[] | undefined;
    }
  /** A partition or a power-off drops the packets. */
  | { readonly reason: "fault"; readonly endpoint: NetworkAddress }
  | PolicyRefusal;

/** A lookup of a name, a TCP connection to an address and port, or else a query to the pod's name server. */
export interface NetworkAttempt {
  readonly kind?: undefined;
  /** A name ends with a dot if the search path was not applied. */
  readonly host?: string;
  readonly port?: number;
  /** For a connection, the name that the program has resolved to `host`. */
  readonly name?: string | undefined;
  /** Absent if the attempt has succeeded. */
  readonly refusal?: NetworkRefusal | undefined;
  /** Tells whether the program is still waiting for an answer to packets that were dropped. */
  readonly handshake?: { readonly isPending: boolean } | undefined;
}

export interface ContainerName {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly container: string;
}

/** A request as the API server's authorizer saw it. */
export type ApiAttempt = { readonly user: { readonly name: string; readonly groups: readonly string[] } } & (
  | (ResourceAccess & { readonly namespace: string })
  | { readonly verb: string; readonly path: string }
);

/** What a server found when it refused a login. It names variables, never their values. */
export interface LoginRefusal {
  /** A wrong password, or a missing account or database. */
  readonly about: "password" | "user" | "database";
  /** The server's variables that hold the value which is in effect. */
  readonly applied: readonly string[];
  /** The server's variables that hold the value which it has refused. */
  readonly unapplied: readonly string[];
  /** The variables that the value in effect refers to, because nothing has expanded them. */
  readonly references: readonly string[];
  /** The entries of the folder of init scripts that are not scripts. */
  readonly ignoredFiles?: readonly string[];
  /** The init scripts, if the container has not run them. */
  readonly unrunScripts?: readonly string[];
}

/** Both sides of a refused login. */
export interface LoginVariables {
  readonly server: LoginRefusal;
  /** The client's variables that hold the refused value. Absent if it has sent none. */
  readonly sentIn: readonly string[] | undefined;
  /** The variables that the refused value refers to, because nothing has expanded them. */
  readonly references: readonly string[];
}

/** The user who was denied, and the file or folder whose mode has denied it. */
export interface FilePermissions {
  readonly user: number;
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** Only root has the container's capabilities. */
export interface MissingCapability {
  readonly capability: string;
  readonly user: number;
}

/** An attempt that a server or a file system can refuse. */
export type Operation = {
  /** Identifies the attempt among those of its kind, such as a URL or a path. */
  readonly target: string;
  /** Absent if the attempt has succeeded. */
  readonly error?: string | undefined;
  /** The server that answered, or the holder of the lock. */
  readonly by?: ContainerName | undefined;
} & (
  | { readonly kind: "http"; readonly auditId?: string | undefined; readonly denied?: ApiAttempt | undefined }
  | { readonly kind: "api"; readonly denied: ApiAttempt }
  | {
      readonly kind: "login";
      readonly address: string;
      readonly hasPassword: boolean;
      readonly credentials?: LoginVariables | undefined;
    }
  /** A database command. `verb` and `error` have none of its values. `target` may have names, and is never printed. */
  | { readonly kind: "command"; readonly verb: string }
  /** A local program's connection to a database, which fails if that database is simulated. */
  | { readonly kind: "driver" }
  | { readonly kind: "lock" }
  | { readonly kind: "capability"; readonly lacks: MissingCapability }
  | {
      readonly kind: "replication";
      /** `retries` if the source has refused, `unreachable` if the network has, and `stopped` after a fatal error. */
      readonly state?: "retries" | "unreachable" | "stopped" | undefined;
      readonly credentials?: LoginVariables | undefined;
    }
  | {
      readonly kind: "file" | "save";
      readonly code?: Errno | undefined;
      readonly permissions?: FilePermissions | undefined;
      readonly lacks?: MissingCapability | undefined;
      /** Set if the script expects that the file may be missing: it only reads it, and discards the error. */
      readonly isOptional?: boolean;
      /** For ENOSPC, the size in bytes that the file system had, if that was the limit. */
      readonly capacity?: number | undefined;
      /** For ENOSPC in a server, the room that was left after it had undone the write. */
      readonly freeBytes?: number | undefined;
      /** Whether the image has a file that the container lacks. */
      readonly isInImage?: boolean;
      /** Some of the names in a directory that had to be empty. */
      readonly entries?: readonly string[];
    }
);

export type Attempt = NetworkAttempt | Operation;

/** Tells which of the reported attempts a container's command, a probe or a hook waits for, or has failed on. */
export type CommandEvent =
  | { readonly kind: "start"; findAwaited(): Attempt | undefined }
  | { readonly kind: "exit"; readonly cause: Attempt | undefined };

export type OnAttempt = (report: Attempt | CommandEvent) => void;

export type OnDenied = (refusal: PolicyRefusal) => void;

export interface NetworkAddress {
  readonly address: string;
  readonly port: number;
}
