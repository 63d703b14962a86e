import { type FieldError, invalid as invalidField, notSupported } from "../../../api/machinery/field.js";

/** Validates the `dryRun` option, whose only allowed value is "All". */
export const validateDryRun = (values: readonly string[]): FieldError[] =>
  values.some((value) => value !== "All") ? [notSupported("dryRun", values, ["All"])] : [];

/** Validates the options of a deletion. Source: apimachinery pkg/apis/meta/v1/validation ValidateDeleteOptions. */
export function validateDeleteOptions(
  options: DeleteParameters & { readonly dryRun?: readonly string[] },
): FieldError[] {
  const errors: FieldError[] = [];
  const policy: string | undefined = options.propagationPolicy ?? undefined;
  if (options.orphanDependents !== undefined && policy !== undefined)
    errors.push(
      invalidField("propagationPolicy", policy, "orphanDependents and deletionPropagation cannot be both set"),
    );
  if (policy !== undefined && !["Foreground", "Background", "Orphan"].includes(policy))
    errors.push(notSupported("propagationPolicy", policy, ["Foreground", "Background", "Orphan", "nil"]));
  return [...errors, ...validateDryRun(options.dryRun ?? [])];
}

/** metav1.DeleteOptions, decoded and validated. */
export interface DeleteParameters {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: string;
  /** The deprecated equivalent of the Orphan policy. It takes precedence if set. */
  readonly orphanDependents?: boolean;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  readonly ignoreStoreReadErrorWithClusterBreakingPotential?: boolean;
}
