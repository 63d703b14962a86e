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

/** A possible start of a mapping key, which is confirmed if a colon follows. */
export interface SimpleKey {
  possible: boolean;
  /** Whether a colon must follow, because the token is at a block mapping's indentation. */
  required: boolean;
  /** The index of the key's first token in the whole token stream. */
  tokenIndex: number;
  offset: number;
  line: number;
  column: number;
}

export class YamlToken {
  /** The possible key that begins with this token. */
  key: SimpleKey | undefined = undefined;
  constructor(
    /** The kind of token. An unquoted scalar is `plain`, and a quoted or block scalar is `text`. */
    readonly type: YamlTokenKind,
    /** The zero-based line number. */
    readonly line: number,
    /** The content of a scalar, the name of an anchor or alias, the handle of a tag, or the version in a directive. */
    readonly text: string,
    /** Only for tags: the text after the handle. */
    readonly tagSuffix = "",
  ) {}
}
