/**
 * Compares the declared form of the processes and settings in `containers.bin` with the live types, field by field. A
 * snapshot is read as the live types, so the compiler must refuse even the renaming of an optional field.
 *
 * A field is written as `command(if).branches.test: chain`. Its path begins at a *node*, and ends at a plain value or at
 * another node. That keeps the list finite, although the types are recursive.
 */
import type * as processes from "../../../cluster/copies/snapshots/containers-processes.js";
import type * as settings from "../../../cluster/copies/snapshots/containers-settings.js";
import type * as shell from "../../../cluster/copies/snapshots/containers-shell.js";
import type { Signal } from "../../../containers/contract/index.js";
import type { RunningJobs } from "../../../simulation/commands/system/cron/index.js";
import type { TailProgress } from "../../../simulation/commands/text/tail.js";
import type { SavedChild, SavedDescriptor, SavedProcess } from "../../../simulation/kernel/checkpoint/saved-process.js";
import type { Gap, SavedSupervisor } from "../../../simulation/kernel/supervision/supervisor.js";
import type { ContainerProcesses } from "../../../simulation/runtime/continuation/processes.js";
import type { HttpdDirective } from "../../../simulation/servers/httpd/parse.js";
import type { HttpdSetup } from "../../../simulation/servers/httpd/setup.js";
import type { MongodOptions } from "../../../simulation/servers/mongo/options.js";
import type { ReplicaThreads } from "../../../simulation/servers/mysql/replication.js";
import type { LoadedMysqlConfig } from "../../../simulation/servers/mysql/server.js";
import type { NginxDirective } from "../../../simulation/servers/nginx/config.js";
import type { KeptMaster } from "../../../simulation/servers/nginx/master.js";
import type { LoadedRedisConfig } from "../../../simulation/servers/redis/config.js";
import type { SavedShell } from "../../../simulation/shell/interpreter/continuation.js";
import type { ShellOption } from "../../../simulation/shell/state/options.js";
import type { TrapEvent } from "../../../simulation/shell/state/traps.js";
import type {
  AndOrList,
  Assignment,
  Redirection,
  ShellCommand,
  ShellWord,
  TestExpression,
  WordPart,
} from "../../../simulation/shell/syntax/tree.js";

/** Each node has a field that no other object has. Four kinds of node are told by their `kind` instead. */
export const NODE_FIELDS = {
  launch: "process",
  endedBy: "child",
  gapKinds: "supervisor",
  first: "chain",
  redirections: "command",
  target: "redirection",
  isAppend: "assignment",
  sourceLocation: "nginxDirective",
  spelling: "httpdDirective",
} as const;

export const NODE_KINDS = {
  descriptor: ["null", "container", "hook", "pipe", "path"],
  gap: ["program", "content", "result"],
  part: ["text", "quotes", "parameter", "output", "number", "stream"],
  test: ["and", "or", "not", "unary", "binary"],
} as const;

type NodeByField<T> = (typeof NODE_FIELDS)[keyof T & keyof typeof NODE_FIELDS];
type NodeByKind<Kind> = {
  [Node in keyof typeof NODE_KINDS]: Kind extends (typeof NODE_KINDS)[Node][number] ? Node : never;
}[keyof typeof NODE_KINDS];
type Or<First, Second> = [First] extends [never] ? Second : First;
type NodeOf<T> = Or<
  NodeByField<T>,
  T extends { kind: infer Kind } ? NodeByKind<Kind> : T extends { parts: unknown } ? "word" : never
>;

/** Linux and the real shells have chosen these names, so they count as any other text. */
type ForeignName = Signal | ShellOption | TrapEvent;

type TypeName<T> = T extends string
  ? string extends T
    ? "string"
    : T extends ForeignName
      ? "string"
      : `'${T}'`
  : T extends number
    ? "number"
    : T extends boolean
      ? "boolean"
      : T extends RegExp
        ? "pattern"
        : T extends bigint
          ? "bigint"
          : "bytes";

/** What follows a field's name, for each thing that the field can hold. */
type Contents<T> = unknown extends T
  ? ": unknown"
  : T extends undefined
    ? never
    : T extends string | number | bigint | boolean | RegExp | Uint8Array
      ? `: ${TypeName<T>}`
      : T extends ReadonlyMap<unknown, infer Item>
        ? `{}${Contents<Item>}`
        : T extends ReadonlySet<infer Item>
          ? `<>${Contents<Item>}`
          : T extends readonly (infer Item)[]
            ? `[]${Contents<Item>}`
            : [NodeOf<T>] extends [never]
              ? Fields<T>
              : `: ${NodeOf<T> & string}`;

type OwnFields<T> = { [Name in keyof T & string]: `.${Name}${Contents<T[Name]>}` }[keyof T & string];

/** The fields of a process or a gap do not depend on its kind. */
type Fields<T> = T extends { pid: unknown } | { name: unknown; isLatent?: true; kind: Gap["kind"] }
  ? OwnFields<T>
  : T extends { kind: infer Kind extends string }
    ? `(${Kind})${"" | OwnFields<Omit<T, "kind">>}`
    : OwnFields<T>;

type RootFields<T> = T extends readonly unknown[] | number | boolean ? Contents<T> : Fields<T>;
type AllFields<Roots> = { [Name in keyof Roots & string]: `${Name}${RootFields<Roots[Name]>}` }[keyof Roots & string];

interface StoredRoots extends processes.StoredProgress {
  container: processes.StoredProcesses;
  process: processes.StoredProcess;
  child: processes.StoredChild;
  descriptor: processes.StoredDescriptor;
  supervisor: processes.StoredSupervisor;
  gap: processes.StoredGap;
  shell: shell.StoredShell;
  chain: shell.StoredChain;
  command: shell.StoredCommand;
  redirection: shell.StoredRedirection;
  test: shell.StoredTest;
  word: shell.StoredWord;
  assignment: shell.StoredAssignment;
  part: shell.StoredWordPart;
}

/** A program whose progress is a number or `true` has no type for it. */
interface LiveRoots extends Pick<processes.StoredProgress, "flock" | "sleep" | "tee" | "timeout" | "usleep"> {
  crond: RunningJobs<SavedChild>;
  tail: TailProgress;
  container: ContainerProcesses;
  process: SavedProcess;
  child: SavedChild;
  descriptor: SavedDescriptor;
  supervisor: SavedSupervisor;
  gap: Gap;
  shell: SavedShell;
  chain: AndOrList;
  command: ShellCommand;
  redirection: Redirection;
  test: TestExpression;
  word: ShellWord;
  assignment: Assignment;
  part: WordPart;
}

interface StoredSettingRoots extends settings.StoredSettings {
  nginxDirective: settings.StoredNginxDirective;
  httpdDirective: settings.StoredHttpdDirective;
}

interface LiveSettingRoots {
  httpd: HttpdSetup;
  mongod: MongodOptions;
  mysqld: LoadedMysqlConfig;
  mysqlReplica: ReplicaThreads;
  nginx: KeptMaster;
  redis: LoadedRedisConfig;
  nginxDirective: NginxDirective;
  httpdDirective: HttpdDirective;
}

/** The fields of processes, of their programs' progress, and of the shell. */
export type StoredField = AllFields<StoredRoots>;

type Stored = StoredField | AllFields<StoredSettingRoots>;
type Live = AllFields<LiveRoots> | AllFields<LiveSettingRoots>;

// An error here names the fields that snapshots have, but the code no longer reads. That needs a migration.
({}) satisfies Record<Exclude<Stored, Live>, never>;
// An error here names the fields that are not declared. A new one must be optional, because older snapshots lack it.
({}) satisfies Record<Exclude<Live, Stored>, never>;
