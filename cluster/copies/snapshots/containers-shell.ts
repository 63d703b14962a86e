/**
 * The progress of a script in a snapshot's `containers.bin`: its syntax trees, its state and its journal. Only add optional
 * fields. The order of the journal's entries is no type, so only samples guard it.
 */
import type { StoredChild, StoredDescriptor } from "./containers-processes.js";

/** `output` is `$(…)`, `number` is `$((…))`, and `stream` is `<(…)` or `>(…)`. */
export type StoredWordPart =
  | { kind: "text"; text: string; isQuoted: boolean }
  | { kind: "quotes"; parts: StoredWordPart[] }
  | { kind: "parameter"; name: string; index?: StoredWord; operator?: string; word?: StoredWord; second?: StoredWord }
  | { kind: "output"; body: StoredChain[] }
  | { kind: "number"; expression: StoredWord }
  | { kind: "stream"; isRead: boolean; body: StoredChain[] };

export type StoredWord = { parts: StoredWordPart[]; plain?: string; assignment?: StoredAssignment };
export type StoredAssignment = {
  name: string;
  index?: StoredWord;
  isAppend: boolean;
  value: StoredWord;
  items?: StoredWord[];
};
export type StoredRedirection = { operator: string; fd?: number; fdVariable?: string; target: StoredWord };
type StoredFunction = { body: StoredCommand; text: string };

export type StoredTest =
  | { kind: "and" | "or"; left: StoredTest; right: StoredTest }
  | { kind: "not"; test: StoredTest }
  | { kind: "unary"; operator: string; word: StoredWord }
  | { kind: "binary"; operator: string; left: StoredWord; right: StoredWord };

type StoredCaseBranch = { patterns: StoredWord[]; body: StoredChain[]; terminator: string };

/** `count` is `for ((…))`, `number` is `((…))`, and `test` is `[[…]]`. */
export type StoredCommand = { redirections: StoredRedirection[]; line: number } & (
  | { kind: "simple"; assignments: StoredAssignment[]; words: StoredWord[] }
  | { kind: "group" | "subshell"; body: StoredChain[] }
  | { kind: "if"; branches: { test: StoredChain[]; body: StoredChain[] }[]; otherwise?: StoredChain[] }
  | { kind: "while"; isUntil: boolean; test: StoredChain[]; body: StoredChain[] }
  | { kind: "for"; name: string; words?: StoredWord[]; text?: string; body: StoredChain[] }
  | { kind: "count"; expressions: StoredWord[]; body: StoredChain[] }
  | { kind: "case"; word: StoredWord; text: string; branches: StoredCaseBranch[] }
  | ({ kind: "function"; name: string } & StoredFunction)
  | { kind: "number"; expression: StoredWord }
  | { kind: "test"; test: StoredTest }
);

type StoredPipeline = { isNegated: boolean; isTimed: boolean; commands: StoredCommand[] };

export interface StoredChain {
  first: StoredPipeline;
  rest: { isAnd: boolean; pipeline: StoredPipeline }[];
  isBackground: boolean;
  text: string;
}

interface StoredVariable {
  value?: string;
  items?: Map<string, string>;
  nextIndex?: number;
  isAssociative?: boolean;
  isExported?: boolean;
  isReadOnly?: boolean;
  isInteger?: boolean;
  caseConversion?: "lower" | "upper";
  refersTo?: string;
}

type StoredJournalEntry =
  /** A plain result, such as a status, a decision or expanded words. It is undefined for a step in progress. */
  | { value: undefined | boolean | number | bigint | string | string[] | [name: string, value: string][] }
  /** A parsed line of a script, and the text that follows it. */
  | { value: { list?: StoredChain[]; rest: string; line: number } }
  /** A simple command after its expansion. */
  | { value: { args: string[]; command: StoredCommand; shellFunction?: StoredFunction } }
  /** The processes that a step has started, the descriptors that it retains, and the output read so far. */
  | { children: StoredChild[]; descriptors: Map<number, StoredDescriptor | undefined>; output: Uint8Array[] };

export interface StoredShell {
  dialect: "dash" | "ash" | "bash";
  body?:
    | { kind: "list"; list: StoredChain[] }
    | { kind: "chain"; chain: StoredChain }
    | { kind: "command"; command: StoredCommand }
    | { kind: "timer"; untilAgeMs: number };
  beginning: {
    callStack: string[];
    depth: number;
    functionDepth: number;
    conditionDepth: number;
    currentBuiltin?: string;
    inlineSourceName?: string;
    sourcedFileName?: string;
    isSourcing: boolean;
  };
  state: {
    fields: {
      name: string;
      hasScriptName: boolean;
      pid: number;
      line: number;
      positional: string[];
      substitutionStatus: number;
      pipeStatus: number[];
      directoryStack: string[];
    };
    exitTrap?: { text: string; status: number };
    getoptsPosition: { index: number; offset: number };
    getoptsOfCallers?: { index: number; offset: number }[];
    /** The values of `ulimit`, by options such as `Sn`. */
    limits?: Map<string, string>;
    substitutionFds: number[];
    ageMs: number;
    folder: string;
    umask: number;
    variables: { byName: Map<string, StoredVariable>; scopes: Map<string, StoredVariable | undefined>[] };
    functions: Map<string, StoredFunction>;
    aliases: Map<string, string>;
    /** Both have the names that the real shells give their options. */
    options: string[];
    shoptOptions: string[];
    traps: {
      actions: [event: string, action: string][];
      functionDepths?: [event: string, depth: number][];
      pending: string[];
      interruptStatus: number;
      exitsOnInterrupt: boolean;
    };
    jobs: { jobs: { number: number; text: string; children: StoredChild[] }[]; lastPid?: number };
    journal: StoredJournalEntry[];
  };
}
