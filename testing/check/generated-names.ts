/** Remembers the names that the cluster or a template has made up, which differ between two occurrences of one problem. */
import type { ApiObject } from "../../client/api.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { helmHooksOf } from "../../diagnosis/objects/workloads.js";

/** An IPv4 address, a UID, or a name between its dots. */
const WORD = /\d+(?:\.\d+){3}|[a-z\d]+(?:-[a-z\d]+)*/g;

const lastLabelOf = (name: string): string => name.slice(name.lastIndexOf(".") + 1);
const stemOf = (name: string): string => name.replace(/-[^-]*$/, "");

export class GeneratedNames {
  private readonly replacements = new Map<string, string>();
  private readonly hookNames: readonly string[];

  /** `defined` has the objects of both revisions. */
  constructor(defined: readonly ApiObject[]) {
    const hooks = defined.filter((object) => helmHooksOf(object).length > 0);
    this.hookNames = hooks.map(({ metadata }) => String(metadata.name));
  }

  /** Call this for each pod, ReplicaSet and Job of the cluster. */
  add(object: ApiObject & { readonly status?: { readonly podIP?: string } }): void {
    const { name = "", uid, generateName } = object.metadata;
    for (const value of [uid, object.status?.podIP]) if (value) this.replacements.set(value, "");

    const owner = controllerOf(object);
    if (owner?.kind === "StatefulSet") return;
    if (owner) this.replace(name, owner.name);
    else if (generateName) this.replace(name, stemOf(generateName));
    else if (helmHooksOf(object).length > 0 && !this.hookNames.includes(name)) {
      // Each rendering gives this hook another suffix.
      const others = this.hookNames.filter((other) => stemOf(other) === stemOf(name));
      for (const each of [name, ...others]) this.replace(each, stemOf(name));
    }
  }

  /** Replaces each generated name with that of its workload, and erases the UIDs and addresses of pods. */
  stabilize = (text: string): string => text.replace(WORD, (word) => this.resolve(word));

  private replace(name: string, stable: string): void {
    // Only a shorter name is accepted, so that `resolve` ends.
    const [from, to] = [name, stable].map(lastLabelOf);
    if (to.length < from.length) this.replacements.set(from, to);
  }

  private resolve(word: string): string {
    const replacement = this.replacements.get(word);
    return replacement === undefined ? word : this.resolve(replacement);
  }
}
