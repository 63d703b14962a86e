import { createSandboxFactory } from "../../labs/class/sandbox/index.js";
import type { OpenSandbox } from "../../labs/class/terminal/laptop.js";
import { findProgram } from "../find-program.js";

/** Returns a sandbox factory for the local kubectl, or the reason why sandboxes are unavailable. */
export async function createLocalSandboxFactory(): Promise<OpenSandbox | string> {
  const kubectl = await findProgram("kubectl");
  return kubectl === undefined ? "kubectl is not installed on this machine" : createSandboxFactory(kubectl);
}
