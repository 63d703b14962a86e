import { refuseMixedUse } from "./values.js";

/** How a program uses a variable. As in mawk, an argument and its parameter must agree, so they share this. */
export interface AwkUsage {
  kind?: "array" | "scalar";
  sharedWith?: AwkUsage;
  /** Whether some call has an argument for this parameter. */
  isPassed?: true;
}

export function resolveUsage(usage: AwkUsage): AwkUsage {
  usage.sharedWith &&= resolveUsage(usage.sharedWith);
  return usage.sharedWith ?? usage;
}

export function shareUsage(...usages: [AwkUsage, AwkUsage]): void {
  const [first, second] = usages.map(resolveUsage);
  first.kind ??= second.kind;
  if (second.kind && first.kind !== second.kind) refuseMixedUse();
  if (first !== second) second.sharedWith = first;
}
