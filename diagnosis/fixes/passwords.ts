/** The fixes for a password that has changed since a program stored it. */
import { advise, type Fix, type NamedObject, rollingOut, say } from "../../client/explanations/phrase.js";
import type { StalePassword } from "../../containers/contract/index.js";
import { either, ifSo, inSteps } from "../findings/fix-steps.js";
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

/** Each way to keep the data needs the first value, which may have gone with its Secret. */
export function adviseOnAccount({ variable, user, hadNewline }: StalePassword, claim: NamedObject | undefined): Fix {
  if (hadNewline)
    return advise`log in with the first value, which ended with a newline, and change the password of ${user} with ALTER USER`;
  const keep = either(
    advise`give ${variable} its first value again`,
    advise`log in with that value, and change the password of ${user} with ALTER USER`,
  );
  return claim ? either(keep, ifSo(say`if that value is gone`, startEmpty([claim]))) : keep;
}
