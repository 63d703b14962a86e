/** Source: pkg/printers/internalversion printStatefulSet. */

import { templateCells } from "../../core/podtemplate/workload.js";
import { AGE_COLUMN, CONTAINERS_COLUMN, column, IMAGES_COLUMN, objectPrinter } from "../../printing.js";
import type { StatefulSet } from "../../schema/api/apps.v1.js";

export const statefulSetPrinter = objectPrinter<StatefulSet>(
  [column("Ready", "string", "Number of the pod with ready state"), AGE_COLUMN, CONTAINERS_COLUMN, IMAGES_COLUMN],
  (object) => [`${object.status?.readyReplicas ?? 0}/${object.spec?.replicas ?? 0}`, ...templateCells(object)],
);
