/**
 * Implements `kubectl diff` in the simulated shell, by comparing live objects with a dry run. The real command needs a
 * `diff` program, which the sandbox lacks.
 */
import type { Process } from "../../../containers/program.js";
import { readsInput } from "./input.js";

/** Flags that `kubectl apply` accepts but `kubectl get` does not. */
const APPLY_ONLY_FLAG = /^--(?:server-side|force-conflicts|field-manager|concurrency|prune)\b/;

/**
 * The diff script. Its arguments are, in order:
 * - `true` if the manifests come from stdin;
 * - the number of arguments for `kubectl get`, followed by those arguments;
 * - the arguments for `kubectl apply`.
 */
const SCRIPT = `
folder=~/.kube/tmp/diff-$$
mkdir -p $folder
trap 'rm -r $folder' EXIT
if [ $1 = true ]; then cat > $folder/input; exec < $folder/input; fi
count=$2
shift 2
kubectl get --ignore-not-found -o yaml "\${@:1:count}" > $folder/LIVE || exit 2
if [ -f $folder/input ]; then exec < $folder/input; fi
kubectl apply --dry-run=server -o yaml "\${@:count+1}" > $folder/MERGED || exit 2
cd $folder
diff -u -N LIVE MERGED`;

/** Runs the diff. As in kubectl, the exit code is 1 for differences and greater than 1 for errors. */
export function runDiff(process: Process, args: readonly string[]): Promise<number> {
  const getArgs = args.filter((arg) => !APPLY_ONLY_FLAG.test(arg));
  const scriptArgs = [String(readsInput(args)), String(getArgs.length), ...getArgs, ...args];
  const script = process.run({ args: ["bash", "-c", SCRIPT, "kubectl", ...scriptArgs] });
  return process.until(script.exited);
}
