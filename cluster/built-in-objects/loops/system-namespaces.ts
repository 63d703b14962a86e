import { NAMESPACES } from "../../../api/kinds/resources.js";
import type { MaintainedObject } from "./maintained-object.js";

/** A system namespace is created when it is missing. Source: pkg/controlplane/controller/systemnamespaces. */
const systemNamespace = (name: string): MaintainedObject => ({
  resource: NAMESPACES,
  namespace: "",
  name,
  intervalMs: 60_000,
  build: () => ({ metadata: { name } }),
});

export const SYSTEM_NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"].map(systemNamespace);
