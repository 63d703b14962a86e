/** Finds the names of `realImages` that match no container. With a wrong name, a test passes although nothing real ran. */

import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { PODS, type Pod } from "../../client/api.js";
import { isAddon } from "../../client/helpers/addons.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import type { Informers } from "../../client/index.js";
import type { UnmatchedImages } from "../../diagnosis/context.js";
import { formatList } from "../../diagnosis/findings/finding.js";
import { matchesImage } from "../../runtimes/common/image-names.js";

const MAX_SEEN_IMAGES = 1000;

function listPods(informers: Informers): readonly Pod[] {
  // A cluster that has lost its store must still stop.
  return unlessThrows(() => informers.informer<Pod>(PODS).list()) ?? [];
}

/** A cluster shares it with its forks, in which tests create their pods. */
export class RealImageUsage {
  private readonly unmatched: Set<string>;
  private readonly seen = new Set<string>();

  constructor(private readonly names: readonly string[]) {
    this.unmatched = new Set(names.filter((name) => name !== "*"));
  }

  record(pod: Pod, image: string): void {
    if (this.unmatched.size === 0 || this.seen.has(image) || isAddon(pod)) return;
    if (this.seen.size < MAX_SEEN_IMAGES) this.seen.add(image);
    for (const name of this.unmatched) if (matchesImage([name], image)) this.unmatched.delete(name);
  }

  findUnmatched(informers: Informers): UnmatchedImages {
    if (this.unmatched.size === 0) return { names: [], seen: [] };
    // A kubelet has recorded only the containers that it has tried to start.
    for (const pod of listPods(informers))
      for (const [{ image = "" }] of containersWithFields(pod.spec)) this.record(pod, image);
    const rank = (image: string): number => Number(matchesImage(this.names, image));
    return { names: [...this.unmatched], seen: [...this.seen].sort((a, b) => rank(a) - rank(b)) };
  }

  /** The notice for the end of a cluster. One that had no container has simulated nothing. */
  describeUnmatched(informers: Informers): string | undefined {
    const { names, seen } = this.findUnmatched(informers);
    if (names.length === 0 || seen.length === 0) return undefined;
    return `no container matched these real images: ${names.join(", ")}. The containers had: ${formatList(seen)}. Add the right names, or use '*' for all images`;
  }
}
