import type { Cluster } from "../../cluster/index.js";
import type { FullStorage } from "../../ui/protocol/lab.js";
import type { Lab } from "../definition/format.js";

/** What a laptop knows of its learner, and of the lab that it serves. */
export interface LaptopOwner {
  /** The ID is the name of the learner's folder, and of the user in the shell. */
  readonly learner: { readonly name: string; readonly id: string };
  readonly cluster: Pick<Cluster, "url" | "port" | "ca" | "token" | "why">;
  readonly lab: Pick<Lab, "folder" | "sandbox" | "exam" | "nodes" | "nodeNetwork" | "dialect">;
  /** Returns the language in which the learner reads the page. */
  language(): string;
  areCausesWithheld?(): boolean;
  findFullStorage?(): readonly FullStorage[];
  /** Brings the cluster back to the beginning of the step. */
  resetStep(): Promise<void>;
}
