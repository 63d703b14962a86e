/**
 * `kubectl diff` starts a program `diff`, which the sandbox does not have. So the shell itself compares the live
 * objects with the result of a dry run.
 */
import type { Process } from "../../../containers/program.js";
import { readsInput } from "./input.js";

/** Flags that `kubectl apply` accepts but `kubectl get` does not. */
const APPLY_ONLY_FLAG = /^--(?:server-side|force-conflicts|field-manager|concurrency|prune)\b/;

/** $1: whether it reads standard input; $2: how many of the arguments are for `get`; those of `apply` follow. */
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

/** The exit code is that of kubectl: 1 when there are differences, more after an error. */
export function runDiff(process: Process, args: readonly string[]): Promise<number> {
  const toGet = args.filter((arg) => !APPLY_ONLY_FLAG.test(arg));
  return process.until(
    process.run({
      args: ["bash", "-c", SCRIPT, "kubectl", String(readsInput(args)), String(toGet.length), ...toGet, ...args],
    }).exited,
  );
}
