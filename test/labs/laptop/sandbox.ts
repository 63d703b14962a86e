/**
 * Tests for machines that can keep the kubectl of learners in a sandbox. On others, they check that mockube says why
 * there is none.
 */
import { describe, expect, it } from "vitest";
import { createSandboxFactory } from "../../../labs/sandbox/index.js";
import { KUBECTL } from "../../support/kubectl.js";

const factory = KUBECTL ? await createSandboxFactory(KUBECTL) : "there is no kubectl";
export const SANDBOX = typeof factory === "function" ? factory : undefined;

const REASONS =
  /^(only Linux|these programs are missing: |the optional package|terminals need a Node|kubectl is a snap|this machine does not allow you to create namespaces|there is no kubectl$)/;

export function describeSandboxed(name: string, tests: () => void): void {
  if (SANDBOX) describe(name, tests);
  else it(`${name}: reports why this machine has no sandbox`, () => expect(factory).toMatch(REASONS));
}
