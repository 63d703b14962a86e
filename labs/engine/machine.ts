/** The sandboxed machine of a single learner, outside a class. It works like those in a class. */
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import type { Lab } from "../definition/format.js";
import type { OpenLaptop } from "../laptop/laptops.js";
import type { LaptopOwner } from "../laptop/owner.js";
import type { OpenSandbox } from "../sandbox/types.js";
import { phrasesFor } from "../text/phrases.js";

/** Returns a sandbox factory, or the reason why there is none. */
export type FindSandbox = () => Promise<OpenSandbox | string>;

export type SoloMachine = OpenLaptop & { close(): Promise<void> };

const LEARNER = { id: "learner", name: "learner" };

/**
 * Returns what runs the simulated shell's kubectl, or undefined if the lab uses the host's shell. The lab alone decides
 * whether kubectl is confined: if it needs a sandbox and there is none, this throws.
 */
export async function findSandboxFor(
  lab: Lab,
  language: string,
  findSandbox: FindSandbox = async () => "none was configured",
): Promise<OpenSandbox | undefined> {
  if (!lab.sandbox) return lab.lacksHostShell ? (await import("../unconfined/index.js")).openUnconfined : undefined;
  const found = await findSandbox();
  if (typeof found === "string") throw new UserError(phrasesFor({ language }).needsSandbox(lab.name, found));
  return found;
}

/** Opens the machine whose files are in `folder`. */
export async function openMachine(
  folder: string,
  openSandbox: OpenSandbox,
  owner: Omit<LaptopOwner, "learner">,
): Promise<SoloMachine> {
  const { createLaptops } = await import("../laptop/laptops.js");
  const laptops = createLaptops(path.join(folder, "homes"), openSandbox);
  return { ...laptops.open({ ...owner, learner: LEARNER }), close: () => laptops.close(LEARNER) };
}
