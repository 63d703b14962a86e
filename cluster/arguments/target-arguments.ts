import { UserError } from "../../host/user-error.js";

/**
 * Normalizes `TYPE NAME...` or `TYPE/NAME...` to a list of `TYPE/NAME`, with kubectl's error messages. A single name
 * is left for the cluster to look up.
 * Source: cli-runtime pkg/resource builder.go ResourceTypeOrNameArgs, hasCombinedTypeArgs.
 */
export function parseTargetArguments(args: readonly string[]): string[] {
  const combinedCount = args.filter((arg) => arg.includes("/")).length;
  if (combinedCount === args.length || args.length === 1) return [...args];
  if (combinedCount > 0)
    throw new UserError(
      "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'mockube why resource/<resource_name>' instead of 'mockube why resource resource/<resource_name>'",
    );
  const [type, ...names] = args;
  return names.map((name) => `${type}/${name}`);
}
