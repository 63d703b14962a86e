/** A client's request and response, timed by a shared clock. */
export interface Operation {
  readonly client: number;
  readonly verb: "create" | "replace" | "patch" | "delete" | "get" | "list";
  /** "" for a list. */
  readonly key: string;
  /** The written value, which is unique. */
  readonly value?: string;
  readonly began: number;
  /** Undefined if no response arrived, so that the outcome is unknown. */
  readonly ended?: number;
  readonly answer?: Answer;
}

export type Answer =
  /** The object as it was answered. `revision`: that of the object, or of the list. */
  | { readonly revision: number; readonly value: string }
  | { readonly revision: number; readonly all: Readonly<Record<string, string>> }
  /** It was deleted. */
  | { readonly gone: true }
  /** 404. */
  | { readonly absent: true }
  /** Refused for another reason: it changed nothing. */
  | { readonly refused: string };

/** A change, as the log has it. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  /** Undefined: it was deleted. */
  readonly value?: string;
}

/** The events that a client received from a watch. */
export interface Watching {
  readonly client: number;
  readonly after: number;
  readonly seen: readonly Change[];
}

export interface History {
  /** All changes, in their order. */
  readonly changes: readonly Change[];
  readonly operations: readonly Operation[];
  readonly watches: readonly Watching[];
}

export interface Violation {
  readonly rule: string;
  readonly text: string;
}

const answerText = (answer: Answer | undefined): string => (answer ? JSON.stringify(answer) : "no answer");

export const operationText = ({ client, verb, key, value, began, ended, answer }: Operation): string =>
  `${began.toFixed(1).padStart(8)} – ${(ended?.toFixed(1) ?? "?").padStart(8)}  client ${client}: ${verb} ${key || "all"}${value ? ` ${value}` : ""} → ${answerText(answer)}`;
