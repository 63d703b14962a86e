/**
 * Shows the kubelet's components a partition from the API server as a change of the Node, so that they treat it like the
 * annotation of a stopped one. Nothing is stored, so no copy of the cluster inherits it.
 */
import { NODES, type Node } from "../../client/api.js";
import type { Informer, InformerHandler, Informers } from "../../client/client.js";
import { CUT_OFF } from "../node/status.js";
import type { NetworkFaults } from "./network.js";

const markCutOff = (node: Node): Node => Object.assign({ [CUT_OFF]: true }, node);

export class CutOffNodes implements Informer<Node> {
  /** The cluster's informers, with this one for Nodes. */
  readonly informers: Informers;
  readonly stop: () => void;
  private readonly source: Informer<Node>;
  private readonly handlers = new Set<InformerHandler<Node>>();
  private readonly names = new Set<string | undefined>();

  constructor(
    all: Informers,
    private readonly faults: NetworkFaults,
  ) {
    this.source = all.informer(NODES);
    this.stop = faults.onChange(() => this.refresh());
    this.informers = {
      informer: (ref) =>
        ref.resource === NODES.resource && ref.group === NODES.group ? (this as never) : all.informer(ref),
      stop: () => all.stop(),
    };
  }

  private refresh(): void {
    for (const name of new Set([...this.names, ...this.source.list().map(({ metadata }) => metadata.name)])) {
      if (!name || this.faults.isCutOff(name) === this.names.has(name)) continue;
      const old = this.get("", name);
      if (!this.names.delete(name)) this.names.add(name);
      const node = this.get("", name);
      if (node && old) for (const handler of this.handlers) handler.update?.(node, old);
    }
  }

  private readonly view = (node: Node): Node => (this.names.has(node.metadata.name) ? markCutOff(node) : node);

  get(namespace: string, name: string): Node | undefined {
    const node = this.source.get(namespace, name);
    return node && this.view(node);
  }

  list(): readonly Node[] {
    return this.source.list().map(this.view);
  }

  addIndex(name: string, keys: (node: Node) => readonly string[]): void {
    this.source.addIndex(name, keys);
  }

  byIndex(name: string, key: string): readonly Node[] {
    return this.source.byIndex(name, key).map(this.view);
  }

  handle(handler: InformerHandler<Node>, mentioning?: readonly string[]): () => void {
    const viewing: InformerHandler<Node> = {
      ...handler,
      add: handler.add && ((node) => handler.add?.(this.view(node))),
      update: handler.update && ((node, old) => handler.update?.(this.view(node), this.view(old))),
    };
    const stop = this.source.handle(viewing, mentioning);
    this.handlers.add(handler);
    return () => {
      this.handlers.delete(handler);
      stop();
    };
  }
}
