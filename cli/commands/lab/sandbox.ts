import { createSandboxFactory } from "../../../labs/sandbox/index.js";
import type { OpenSandbox } from "../../../labs/sandbox/types.js";
import { warn } from "../../output/print.js";
import { locateOnPath } from "../../process/find-program.js";

/** Returns a sandbox factory for the local kubectl and Helm, or the reason why sandboxes are unavailable. */
export async function createLocalSandboxFactory(): Promise<OpenSandbox | string> {
  const kubectl = await locateOnPath("kubectl");
  if (kubectl === undefined) return "kubectl is not installed on this machine";
  const factory = await createSandboxFactory(kubectl, await locateOnPath("helm"));
  if (typeof factory !== "string" && factory.helmProblem) warn(`the sandbox has no helm: ${factory.helmProblem}`);
  return factory;
}
