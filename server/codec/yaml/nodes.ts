/**
 * Stores a document's nodes in document order. It uses parallel arrays instead of objects, because a 3 MB document has
 * a million nodes, which would cause too much garbage collection.
 */

/** `plain` is an unquoted scalar of any type, `text` is always a string; `end` closes a collection. */
type NodeKind = "plain" | "text" | "tagged" | "sequence" | "mapping" | "end" | "alias";

export class YamlNodes {
  readonly kinds: NodeKind[] = [];
  /** The one-based line number of each node. */
  readonly lines: number[] = [];
  /** Each node's payload: a scalar's text, a collection's end index, or an alias's target index. */
  private readonly values: (string | number)[] = [];
  /** Tags of scalars, names of aliases. */
  private readonly names = new Map<number, string>();
  /** The collections that have begun but not ended, innermost last. */
  private readonly open: number[] = [];

  /** Appends a node, and returns its index. `line` is zero-based. */
  add(kind: NodeKind, line: number, value: string | number, name?: string): number {
    const node = this.kinds.length;
    this.kinds.push(kind);
    this.lines.push(line + 1);
    this.values.push(value);
    if (name !== undefined) this.names.set(node, name);
    return node;
  }

  begin(kind: "sequence" | "mapping", line: number): number {
    const node = this.add(kind, line, 0);
    this.open.push(node);
    return node;
  }

  /** Ends the innermost open collection, and records the index of its `end` node. */
  end(): void {
    const collection = this.open.pop() as number;
    this.values[collection] = this.kinds.length;
    this.add("end", 0, 0);
  }

  text(node: number): string {
    return this.values[node] as string;
  }

  /** Returns a scalar's tag or an alias's name. */
  tagOrAliasName(node: number): string {
    return this.names.get(node) as string;
  }

  aliasTarget(alias: number): number {
    return this.values[alias] as number;
  }

  /** Returns the node after this one and its descendants. */
  afterSubtree(node: number): number {
    const kind = this.kinds[node];
    return kind === "sequence" || kind === "mapping" ? (this.values[node] as number) + 1 : node + 1;
  }
}
