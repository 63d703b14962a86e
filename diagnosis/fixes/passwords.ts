/** The fixes for a password that has changed since a program stored it. */
import { advise, type Fix, type NamedObject, rollingOut } from "../../client/explanations/phrase.js";
import { either, inSteps } from "../findings/fix-steps.js";
import { startEmpty } from "../storage/recipes.js";

const replacePods = (workload: NamedObject): Fix => rollingOut(workload, advise`let new pods read the Secret`);

export const adviseOnCorrectedPassword = (workload: NamedObject): Fix =>
  inSteps([
    advise`if a program has stored the old value, which ended with a newline, change the value there too`,
    replacePods(workload),
  ]);

export function adviseOnChangedPassword(workload: NamedObject, secret: string, left: readonly NamedObject[] = []): Fix {
  const restore = advise`put the value of the earlier installation into Secret ${secret}, and let new pods read it`;
  if (left.length > 0) return either(rollingOut(workload, restore), startEmpty(left));
  const revert = advise`put the old value back into Secret ${secret}, and keep upgrades from generating it again`;
  const adopt = advise`change the value in the stored data too, if the change is meant`;
  return inSteps([either(revert, adopt), replacePods(workload)]);
}
