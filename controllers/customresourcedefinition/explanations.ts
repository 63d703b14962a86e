/** Explains to `mockube why` what a CRD is waiting for. */
import { conditionOf } from "../../api/kinds/apiextensions/definition/conditions.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import { type DecisionStatement, refOf } from "../../client/explanations/journal.js";
import { type NamedObject, say, verbatim } from "../../client/explanations/phrase.js";
import { explainBlockedDeletion, MAX_NAMES_SHOWN } from "../runtime/explanations.js";

const describeObject = ({ kind, name, namespace }: NamedObject): string =>
  `${kind.toLowerCase()} ${name}${namespace ? ` in namespace ${namespace}` : ""}`;

/** Explains why a deleted CRD still exists, given its remaining objects. */
export function explainTerminatingDefinition(
  crd: CustomResourceDefinition,
  remainingObjects: readonly ApiObject[],
): DecisionStatement[] {
  if (remainingObjects.length === 0) return [];
  const { kind } = crd.spec.names;
  // Take one more object than the message can list, so that the message can say whether more exist.
  const objectRefs = remainingObjects.slice(0, MAX_NAMES_SHOWN + 1).map((object) => refOf(kind, object));
  return [
    explainBlockedDeletion(
      refOf("CustomResourceDefinition", crd),
      objectRefs,
      describeObject,
      [say`still exists`, say`still exist`],
      say`the objects of a definition are deleted first`,
    ),
  ];
}

/** Explains why a CRD is not served, or why some of its names were not accepted. */
export function explainUnservedDefinition(crd: CustomResourceDefinition): DecisionStatement[] {
  const condition = conditionOf(crd, "NamesAccepted");
  if (condition?.status !== "False") return [];
  const isServed = conditionOf(crd, "Established")?.status === "True";
  return [
    {
      about: refOf("CustomResourceDefinition", crd),
      state: isServed ? say`is not served under its new names` : say`is not served`,
      because: verbatim(condition.message ?? ""),
      rule: condition.reason,
      isFailure: true,
    },
  ];
}
