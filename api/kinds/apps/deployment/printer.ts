/** Source: pkg/printers/internalversion printDeployment. */

import { unlessThrows } from "../../../machinery/unless-throws.js";
import { templateCells } from "../../core/podtemplate/workload.js";
import { labelSelectorAsSelector } from "../../labels.js";
import { AGE_COLUMN, CONTAINERS_COLUMN, column, IMAGES_COLUMN, objectPrinter } from "../../printing.js";
import type { Deployment } from "../../schema/api/apps.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";

const UPDATED = "Total number of non-terminating pods targeted by this deployment that have the desired template spec.";
const AVAILABLE =
  "Total number of available non-terminating pods (ready for at least minReadySeconds) targeted by this deployment.";
const SELECTOR =
  "Label selector for pods. Existing ReplicaSets whose pods are selected by this will be the ones affected by this deployment. It must match the pod template's labels.";

/** Formats a Deployment's selector. Unlike for other workloads, an empty selector prints as "". */
const selectorText = (selector: LabelSelector | undefined): string =>
  unlessThrows(() => labelSelectorAsSelector(selector).toString()) ?? "<invalid>";

export const deploymentPrinter = objectPrinter<Deployment>(
  [
    column("Ready", "string", "Number of the pod with ready state"),
    column("Up-to-date", "string", UPDATED),
    column("Available", "string", AVAILABLE),
    AGE_COLUMN,
    CONTAINERS_COLUMN,
    IMAGES_COLUMN,
    column("Selector", "string", SELECTOR, true),
  ],
  (object) => [
    `${object.status?.readyReplicas ?? 0}/${object.spec?.replicas ?? 0}`,
    object.status?.updatedReplicas ?? 0,
    object.status?.availableReplicas ?? 0,
    ...templateCells(object),
    selectorText(object.spec?.selector),
  ],
);
