/**
 * The CEL environment for device selectors. Source: k8s.io/dynamic-resource-allocation/cel/compile.go, with
 * DRAConsumableCapacity and without DRAListTypeAttributes.
 */
import { compileProgram } from "../../cel/evaluate/program.js";
import { CelEnvironment, type CheckedExpression, typeText } from "../../cel/index.js";

const DEVICE = "kubernetes.DRADevice";

let environment: CelEnvironment | undefined;

/** Returns the shared environment, creating it on first use. */
const getEnvironment = (): CelEnvironment => {
  environment ??= new CelEnvironment({
    variables: { device: DEVICE },
    types: {
      [DEVICE]: {
        driver: "string",
        attributes: "map(string, map(string, any))",
        capacity: "map(string, map(string, kubernetes.Quantity))",
        allowMultipleAllocations: "bool",
      },
    },
    // Enables the `cel.bind` macro.
    hasBindMacro: true,
  });
  return environment;
};

export const compileSelector = (expression: string): CheckedExpression | { readonly error: string } =>
  getEnvironment().compile(expression);

/**
 * Returns an error message for an invalid expression, or "". The result type must be bool or a dynamically typed
 * attribute value.
 */
export function validateSelectorExpression(expression: string): string {
  const compiled = compileSelector(expression);
  if ("error" in compiled) return `compilation failed: ${compiled.error}`;
  const { type } = compiled;
  if (type.kind !== "bool" && type.kind !== "any")
    return `must evaluate to bool or the unknown type, not ${typeText(type)}`;
  const program = compileProgram(compiled);
  return "error" in program ? `program instantiation failed: ${program.error}` : "";
}
