/** Orders the admission plugins, and runs them for a request. */

import { PendingDecision } from "../../objects/pending.js";
import type {
  Admission,
  AdmissionAttributes,
  AdmissionOperation,
  AdmissionPlugin,
  MutationProgress,
} from "../contracts/admission.js";
import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
  clusterTrustBundleAttest,
} from "./certificates.js";
import { claimResize } from "./claim-resize.js";
import { defaultIngressClass } from "./default-ingressclass.js";
import { defaultStorageClass } from "./default-storageclass.js";
import { defaultTolerationSeconds } from "./defaulttolerationseconds.js";
import { definitionTerminating } from "./definition-terminating.js";
import { limitRanger } from "./limitranger.js";
import { namespaceLifecycle } from "./namespace-lifecycle.js";
import { ownerReferencesPermissionEnforcement } from "./owner-references.js";
import type { AdmissionSettings } from "./plugin-flags.js";
import { nodeDeclaredFeatures, podResize } from "./pod-resize.js";
import { podSecurity } from "./podsecurity/index.js";
import { podTopologyLabels } from "./podtopologylabels.js";
import { priority } from "./priority.js";
import { resourceQuota } from "./resourcequota.js";
import { runtimeClass } from "./runtimeclass.js";
import { serviceAccount } from "./serviceaccount.js";
import { storageObjectInUseProtection } from "./storageobjectinuseprotection.js";
import { taintNodesByCondition } from "./taintnodesbycondition.js";

/** The plugins before policies and webhooks. */
const builtInPlugins = (settings: AdmissionSettings): readonly AdmissionPlugin[] => [
  definitionTerminating, // rejects new objects of a kind that is being deleted
  namespaceLifecycle, // rejects objects in a namespace that is missing or being deleted, before any other check
  limitRanger, // containers get the namespace's defaults, and must respect its limits
  serviceAccount, // every pod gets a service account and its token
  taintNodesByCondition, // a new node gets a taint, so that no pods run on it before it is ready
  podSecurity(settings.podSecurity), // rejects pods that their namespace does not allow
  priority, // sets the priority of the pod's class
  defaultTolerationSeconds, // pods tolerate short node outages
  defaultStorageClass, // a claim without a class gets the default one
  storageObjectInUseProtection, // finalizers protect volumes and claims that are in use
  ownerReferencesPermissionEnforcement, // off by default: setting owner references needs extra permissions
  claimResize, // claims can only grow, and only if their class allows it
  runtimeClass, // adds the overhead and the node selector of a pod's runtime class
  certificateApproval, // approving and signing certificate requests needs permissions on the signer
  certificateSigning,
  clusterTrustBundleAttest,
  certificateSubjectRestriction, // rejects certificates for administrators
  defaultIngressClass, // an Ingress without a class gets the default one
  podTopologyLabels, // a pod with a node gets the node's zone and region as labels
  nodeDeclaredFeatures, // rejects changes of a pod that its node does not support
  podResize, // refuses to resize a pod beyond its node's capacity
];

/**
 * Returns all plugins in upstream's order (pkg/kubeapiserver/options AllOrderedPlugins). The mutating phase runs before
 * the strategy and validation, and the validating phase after. `configured` are the user-defined policies and webhooks.
 */
export const allOrderedPlugins = (
  configured: readonly AdmissionPlugin[],
  settings: AdmissionSettings = {},
): readonly AdmissionPlugin[] => [
  ...builtInPlugins(settings),
  ...configured,
  // Quota comes last, so that usage is charged only when no other plugin can reject the write.
  resourceQuota,
];

/** Receives the timings and the outcome of each admission step. */
interface ChainMetrics {
  /** Returns whether this step should be timed. If so, `endStep` gets a timestamp after each plugin. */
  beginStep(step: AdmissionStep, operation: string): boolean;
  /** `rejectedIndex` is the index of the plugin that rejected the request, if any. */
  endStep(
    step: AdmissionStep,
    operation: string,
    plugins: readonly AdmissionPlugin[],
    rejectedIndex: number | undefined,
    timestamps?: readonly number[],
  ): void;
}
export type AdmissionStep = "admit" | "validate";

/** Lists the plugins that take part in a step, for each operation. */
function pluginsByOperation(
  plugins: readonly AdmissionPlugin[],
  step: AdmissionStep,
): Readonly<Record<AdmissionOperation, readonly AdmissionPlugin[]>> {
  const pluginsFor = (operation: AdmissionOperation): AdmissionPlugin[] =>
    plugins.filter((plugin) => plugin[step] && (plugin.operations?.includes(operation) ?? true));
  return {
    CREATE: pluginsFor("CREATE"),
    UPDATE: pluginsFor("UPDATE"),
    DELETE: pluginsFor("DELETE"),
    CONNECT: pluginsFor("CONNECT"),
  };
}

/** Creates the chain for a list of plugins. */
export function createAdmissionChain(plugins: readonly AdmissionPlugin[], metrics?: ChainMetrics): Admission {
  // Most plugins implement only one step and a few operations, so filter them once instead of for each request.
  const pluginsByStep = {
    admit: pluginsByOperation(plugins, "admit"),
    validate: pluginsByOperation(plugins, "validate"),
  };
  const webhookPlugins = plugins.filter((plugin) => plugin.hasWebhooks);

  const runPlugins = (
    step: AdmissionStep,
    { operation }: AdmissionAttributes,
    run: (plugin: AdmissionPlugin) => void,
  ): void => {
    const stepPlugins = pluginsByStep[step][operation];
    const timestamps = metrics?.beginStep(step, operation) ? [performance.now()] : undefined;
    let index = 0;
    try {
      for (; index < stepPlugins.length; index++) {
        run(stepPlugins[index]);
        timestamps?.push(performance.now());
      }
    } catch (error) {
      // PendingDecision is not a rejection. The write is waiting for an external call, and will be counted when
      // admission runs again.
      if (!(error instanceof PendingDecision)) metrics?.endStep(step, operation, stepPlugins, index);
      throw error;
    }
    metrics?.endStep(step, operation, stepPlugins, undefined, timestamps);
  };

  return {
    hasWebhooksOrPolicies: () => webhookPlugins.some((plugin) => plugin.hasWebhooks?.()),
    admit: (attributes, ctx, services) => {
      const progress: MutationProgress = { round: 0, isPatched: false, isChanged: false };
      const admit = (plugin: AdmissionPlugin): void => plugin.admit?.(attributes, ctx, services, progress);
      runPlugins("admit", attributes, admit);
      progress.round = 1;
      if (progress.isChanged) runPlugins("admit", attributes, admit);
      return progress.isPatched;
    },
    validate: (attributes, ctx, services) => {
      runPlugins("validate", attributes, (plugin) => plugin.validate?.(attributes, ctx, services));
    },
  };
}
