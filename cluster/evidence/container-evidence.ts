import type { ContainerFacts } from "../../diagnosis/context.js";

/** The diagnosis is created before the kubelet, and a cluster may have no kubelet at all. */
export const lazyContainerEvidence = (access: () => ContainerFacts | undefined): ContainerFacts => ({
  refusals: (uid, container) => access()?.refusals(uid, container) ?? [],
  findListeners: (uid, port) => access()?.findListeners(uid, port),
  configAtStart: (uid, container) => access()?.configAtStart(uid, container),
  evidence: (uid, container) => access()?.evidence(uid, container),
  realRunOf: (uid, container) => access()?.realRunOf(uid, container),
  externalProgramOf: (uid, container) => access()?.externalProgramOf(uid, container),
  skippedCommands: (uid, container) => access()?.skippedCommands(uid, container) ?? [],
});
