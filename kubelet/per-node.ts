/** Keeps one value for each node, which is made when it is first needed. */
export class PerNode<T> {
  private readonly known = new Map<string, T>();

  constructor(private readonly create: (node: string) => T) {}

  of(node: string): T {
    const known = this.known.get(node);
    if (known !== undefined) return known;
    const created = this.create(node);
    this.known.set(node, created);
    return created;
  }

  forget(node: string): void {
    this.known.delete(node);
  }
}
