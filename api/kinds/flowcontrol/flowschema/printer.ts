/** The table columns of FlowSchemas. Source: pkg/printers/internalversion printFlowSchema. */
import { AGE_COLUMN, age, column, NAME_COLUMN, printer } from "../../printing.js";
import type { FlowSchema } from "../../schema/api/flowcontrol.v1.js";

const precedence = (flowSchema: FlowSchema): number => flowSchema.spec?.matchingPrecedence ?? 0;

/** Prints FlowSchemas as a table, sorted in the order in which they are matched against requests. */
export const flowSchemaPrinter = {
  ...printer<FlowSchema>(
    [
      NAME_COLUMN,
      column(
        "PriorityLevel",
        "string",
        "`name` is the name of the priority level configuration being referenced Required.",
      ),
      column(
        "MatchingPrecedence",
        "string",
        "`matchingPrecedence` is used to choose among the FlowSchemas that match a given request. The chosen FlowSchema is among those with the numerically lowest (which we take to be logically highest) MatchingPrecedence.  Each MatchingPrecedence value must be ranged in [1,10000]. Note that if the precedence is not specified, it will be set to 1000 as default.",
      ),
      column(
        "DistinguisherMethod",
        "string",
        "`distinguisherMethod` defines how to compute the flow distinguisher for requests that match this schema. `nil` specifies that the distinguisher is disabled and thus will always be the empty string.",
      ),
      AGE_COLUMN,
      column("MissingPL", "string", "references a broken or non-existent PriorityLevelConfiguration"),
    ],
    (flowSchema, ctx) => [
      flowSchema.metadata.name ?? "",
      flowSchema.spec?.priorityLevelConfiguration?.name ?? "",
      precedence(flowSchema),
      flowSchema.spec?.distinguisherMethod ? (flowSchema.spec.distinguisherMethod.type ?? "") : "<none>",
      age(flowSchema, ctx),
      flowSchema.status?.conditions?.find((condition) => condition.type === "Dangling")?.status ?? "?",
    ],
  ),
  compareRows: (a: FlowSchema, b: FlowSchema): number =>
    precedence(a) - precedence(b) || ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1),
};
