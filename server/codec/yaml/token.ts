export type YamlTokenKind =
  | "end"
  | "version"
  | "tag prefix"
  | "document start"
  | "document end"
  | "block sequence"
  | "block mapping"
  | "block end"
  | "["
  | "]"
  | "{"
  | "}"
  | ","
  | "-"
  | "?"
  | ":"
  | "alias"
  | "anchor"
  | "tag"
  | "text"
  | "plain";

/** A position where a key may begin. Only the colon after it decides. */
export interface SimpleKey {
  possible: boolean;
  /** In block style at the indentation of the keys, where a colon is required. */
  required: boolean;
  /** The number of its first token. */
  number: number;
  at: number;
  line: number;
  column: number;
}

export class YamlToken {
  /** The possible key that begins with this token. */
  key: SimpleKey | undefined = undefined;
  constructor(
    /** `plain` is a scalar without quotes, `text` any other. */
    readonly type: YamlTokenKind,
    /** Counts from 0. */
    readonly line: number,
    /**
     * For a scalar its content; for an anchor or an alias its name; for a tag its handle; for a directive the version.
     */
    readonly text: string,
    /** Only for tags: the text after the handle. */
    readonly rest = "",
  ) {}
}
