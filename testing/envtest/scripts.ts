/**
 * Generates the executables that envtest starts. They are small shell scripts, so that `--help` is answered without the
 * cost of starting Node.
 */

import { launchCode, type ScriptPaths, scriptHeader, scriptMarker } from "../process/launcher-scripts.js";
import { quoteForHostShell } from "../process/shell-quote.js";
import { getFlagDefaults } from "./arguments.js";
import { LATENCY_VARIABLE, VERSION_VARIABLE } from "./messages.js";
import { PARENT_PID_VARIABLE } from "./parent.js";

const MARKER = scriptMarker("envtest-assets");
const HEADER = scriptHeader("envtest-assets");

const helpTexts = (version?: string): Readonly<Record<"kube-apiserver" | "etcd", string>> => ({
  "kube-apiserver": `mockube's launcher for kube-apiserver in controller-runtime's envtest. It accepts the flags
of kube-apiserver, but ignores those that only tune its internals.

Usage:
  kube-apiserver [flags]

Flags:

${Object.entries(getFlagDefaults(version))
  .map(([name, value]) => `      --${name}${value === "" || value === "false" ? "" : ` (default ${value})`}`)
  .join("\n")}
`,
  etcd: `mockube's launcher for etcd in controller-runtime's envtest. It stores the API server's objects in a
folder. It serves /health and mockube's kube-apiserver, but does not support etcd clients.

Usage:
  etcd [flags]

Flags:
  --data-dir 'default.etcd'
  --listen-client-urls 'http://localhost:2379'
`,
});

/** The API server settings that `mockube envtest-assets` writes into the script. */
export interface EnvtestSettings {
  /** The Kubernetes version. Defaults to mockube's default when the script runs. */
  readonly kubernetesVersion?: string;
  /** How long each get and list is delayed. */
  readonly latencyMs?: number;
}

export const serverScript = (
  name: "kube-apiserver" | "etcd",
  paths: ScriptPaths,
  { kubernetesVersion = "", latencyMs = 0 }: EnvtestSettings = {},
): string => `${HEADER}
for word in "$@"; do
  case $word in --help | -help | -h)
    cat << 'END_OF_HELP'
${helpTexts(kubernetesVersion)[name]}END_OF_HELP
    exit 0
    ;;
  esac
done
export ${VERSION_VARIABLE}=${quoteForHostShell(kubernetesVersion)} ${LATENCY_VARIABLE}=${latencyMs}
export ${PARENT_PID_VARIABLE}=$PPID
${launchCode("envtest-assets", name, paths)}`;

/**
 * Builds a script that runs the given kubectl. If that has moved, the script searches the PATH, skipping mockube's
 * wrappers.
 */
export const kubectlScript = (kubectl: string | undefined): string => `${HEADER}
kubectl=${quoteForHostShell(kubectl ?? "")}
if [ -x "$kubectl" ]; then exec "$kubectl" "$@"; fi
set -f
IFS=:
for folder in $PATH; do
  if [ -f "$folder/kubectl" ] && [ -x "$folder/kubectl" ] && ! head -c ${HEADER.length} "$folder/kubectl" | grep -q "${MARKER}"; then
    exec "$folder/kubectl" "$@"
  fi
done
echo "kubectl: not found on the PATH" >&2
exit 127
`;
