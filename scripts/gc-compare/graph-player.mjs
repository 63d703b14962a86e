// Turns the steps of one graph into requests, and describes its objects.
import { CUSTOM_KIND } from "./graphs.mjs";

export const NAMESPACES = ["gc-compare", "gc-compare-elsewhere"];
export const SHARED_GROUP = "gc-compare.example.com";
export const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const WRONG_UID = "00000000";

export const definitionOf = (group) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `widgets.${group}` },
  spec: {
    group,
    scope: "Namespaced",
    names: { plural: "widgets", kind: CUSTOM_KIND },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});

/** `send(method, path, body)` returns `{ code, text }`. It must send a PATCH as a JSON merge patch. */
export class GraphPlayer {
  /** The objects that have been created, by their names in the graph. */
  #objects = new Map();

  constructor(send, id, steps) {
    this.send = send;
    this.id = id;
    // A graph that deletes its CRD needs one of its own.
    this.group = steps.some((step) => step.do === "deleteDefinition") ? `${id}.${SHARED_GROUP}` : SHARED_GROUP;
  }

  /** Returns undefined if the object does not exist. */
  async #call(method, path, body) {
    const { code, text } = await this.send(method, path, body);
    if (code === 404 && method !== "POST") return undefined;
    if (code >= 300) throw new Error(`${method} ${path}: ${code} ${text}`);
    return JSON.parse(text);
  }

  #reference({ name, blocks, lowerCase, wrongUid }) {
    const { apiVersion, kind, uid } = this.#objects.get(name);
    return {
      apiVersion,
      kind: lowerCase ? kind.toLowerCase() : kind,
      name: `${this.id}-${name}`,
      uid: wrongUid ? WRONG_UID + uid.slice(WRONG_UID.length) : uid,
      blockOwnerDeletion: blocks,
    };
  }

  async #create({ name, kind = "ConfigMap", elsewhere, finalizers, owners = [] }) {
    const apiVersion = { ClusterRole: "rbac.authorization.k8s.io/v1", [CUSTOM_KIND]: `${this.group}/v1` }[kind] ?? "v1";
    const scope = kind === "ClusterRole" ? "" : `/namespaces/${NAMESPACES[elsewhere ? 1 : 0]}`;
    const collection = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${scope}/${kind.toLowerCase()}s`;
    const ownerReferences = owners.map((owner) => this.#reference(owner));
    const metadata = { name: `${this.id}-${name}`, finalizers, ownerReferences };
    const { uid } = (await this.#call("POST", collection, { apiVersion, kind, metadata })).metadata;
    this.#objects.set(name, { apiVersion, kind, uid, collection, path: `${collection}/${metadata.name}` });
  }

  /** Changes one list in an object's metadata. */
  async #modify(name, field, change) {
    const { path } = this.#objects.get(name);
    const object = await this.#call("GET", path);
    if (object) await this.#call("PATCH", path, { metadata: { [field]: change(object.metadata[field] ?? []) } });
  }

  /** Deletes the CRD, and then the finalizers that keep its objects. Upstream cleans up only a few CRDs at a time. */
  async #deleteDefinition(rest) {
    await this.#call("DELETE", `${DEFINITIONS}/widgets.${this.group}`);
    const custom = [...this.#objects].filter(([, { kind }]) => kind === CUSTOM_KIND);
    for (const [, { path }] of custom) {
      for (;;) {
        const object = await this.#call("GET", path);
        if (!object || object.metadata.deletionTimestamp) break;
        await rest();
      }
    }
    for (const [name] of custom) {
      await rest();
      await this.#modify(name, "finalizers", () => []);
    }
  }

  /** Performs a step. `rest` waits until the controllers have nothing left to do. */
  async perform(step, rest) {
    const modifyReferences = (change) => this.#modify(step.name, "ownerReferences", change);
    const refersTo = (name) => (reference) => reference.name === `${this.id}-${name}`;
    const isSelected = refersTo(step.owner);
    switch (step.do) {
      case "create":
        return this.#create(step);
      case "own":
        return modifyReferences((references) => [
          ...references,
          ...step.owners.filter(({ name }) => !references.some(refersTo(name))).map((owner) => this.#reference(owner)),
        ]);
      case "disown":
        return modifyReferences((references) => references.filter((reference) => !isSelected(reference)));
      case "unblock":
        return modifyReferences((references) =>
          references.map((reference) =>
            isSelected(reference) ? { ...reference, blockOwnerDeletion: false } : reference,
          ),
        );
      case "delete":
        return this.#call("DELETE", this.#objects.get(step.name).path, { propagationPolicy: step.policy });
      case "release":
        return this.#modify(step.name, "finalizers", (finalizers) => finalizers.filter((name) => !name.includes("/")));
      case "deleteDefinition":
        return this.#deleteDefinition(rest);
      default:
        throw new Error(`unknown step: ${step.do}`);
    }
  }

  /**
   * Describes each remaining object in a line such as `b terminating [orphan] -> a! c`, where `!` marks a reference that
   * blocks its owner. Graphs that pass the same `lists` share their list requests.
   */
  async describe(lists = new Map()) {
    const lines = [];
    for (const [name, { collection, uid }] of this.#objects) {
      if (!lists.has(collection)) lists.set(collection, (await this.#call("GET", collection))?.items ?? []);
      const metadata = lists.get(collection).find((object) => object.metadata.uid === uid)?.metadata;
      if (!metadata) continue;
      const { deletionTimestamp, finalizers, ownerReferences = [] } = metadata;
      const owners = ownerReferences.map((owner) => owner.name.at(-1) + (owner.blockOwnerDeletion ? "!" : ""));
      const words = [name, deletionTimestamp && "terminating", finalizers?.length && `[${finalizers.join(" ")}]`];
      lines.push([...words, owners.length && "->", ...owners].filter(Boolean).join(" "));
    }
    return lines;
  }
}
