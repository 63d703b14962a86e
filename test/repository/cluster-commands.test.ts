/**
 * A command in a message must select its cluster, so it is built with `command` or `clusterCommandLine`, or on the
 * command line with `suggestCommand` or `advisedCommand`. This test finds whatever else looks like one. It knows no
 * verbs of kubectl or Helm, so it cannot miss a new one.
 */
import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

/** These commands act on no running cluster, or only on a lab. */
const WITHOUT_CLUSTER = "up exec explore list lab class course completion version envtest-assets kind-assets".split(
  " ",
);
const WITH_CLUSTER = [...read("cli/program.ts").matchAll(/^ +"?([a-z-]+)"?: async/gm)]
  .map(([, name]) => name)
  .filter((name) => !WITHOUT_CLUSTER.includes(name));

const COMMAND = new RegExp(
  [
    /(?<![\w./-])(kubectl|helm)( +(?!(is|on|at|to|uses|itself|context|command|appear)\b)[-a-z$]+|\$)/.source,
    `(?<![\\w./-])mockube +(\\$|(help|${WITH_CLUSTER.join("|")})\\b)`,
    /(?<=[[(]\s*)"(kubectl|helm|mockube)",/.source,
  ].join("|"),
  "g",
);
/** Comments, the examples of --help, and commands that get their flag. */
const IGNORED =
  /^\s*(\/\/|\/?\*|\$ ).*$|\b(command|clusterCommandLine)\(\s*"\w+"|\bsuggestCommand\(.*?"\w+"|\b(kubectl|mockube [a-z ]+)\$\{flag\}/gm;

const findCommands = (source: string): string[] => source.replace(IGNORED, "").match(COMMAND) ?? [];

/** The terminals of a lab reach only its cluster. */
const SKIPPED_FILES = /^(test|scripts|examples|\.ci|labs|ui\/class)\/|^ui\/texts\/class\.ts$|\/generated\//;

/** For each reason, the texts that are left in each file. */
const EXCEPTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "It selects its cluster with flags of its own": {
    "cli/advice/advised-command.ts": '"mockube"',
    "cli/commands/dns/setup.ts": "mockube dns, mockube dns, mockube dns",
    "cli/commands/explore.ts": '"mockube"',
    "cli/commands/kubeconfig.ts": "mockube down",
    "cli/selection/ambiguity.ts": "mockube down",
    "cli/commands/run.ts": "kubectl logs, mockube $",
    "cli/commands/up/index.ts": "mockube down",
    "cli/commands/up/summary.ts": "kubectl --kubeconfig, mockube kubeconfig",
    "cli/commands/user.ts": "kubectl --kubeconfig, kubectl$",
    "cluster/copies/kept/index.ts": '"mockube"',
  },
  "It acts on files, or on the temporary cluster of a path's check": {
    "testing/check/chart.ts": '"helm", "helm", "helm", "helm", helm dependency',
    "testing/check/dependencies.ts": '"helm"',
    "testing/check/install.ts": '"helm", "kubectl"',
    "testing/check/kustomization.ts": '"kubectl", mockube check',
    "testing/check/recording/release.ts": '"helm"',
    "testing/check/rehearsal.ts": "helm test",
  },
  "It gets its flag later": {
    "controllers/volume/default-class.ts": '"kubectl"',
    "ui/help/topics.ts": "mockube help, kubectl config, mockube help",
  },
  "It is for the terminal of a lab": {
    "ui/texts/en.ts": "mockube ui, mockube why, mockube help, mockube node",
    "ui/texts/ko.ts": "mockube ui, mockube why, mockube help, mockube node",
    "ui/views/commands.tsx": "kubectl exec, kubectl edit",
  },
  "It is help, which is about no cluster in particular": {
    "cli/commands/data/record.ts": "mockube check",
    "cli/program.ts":
      'mockube down, mockube down, mockube kubeconfig, "kubectl", mockube kubeconfig, mockube url, mockube url, mockube url, kubectl debug, mockube ui',
    "cli/commands/exec/index.ts": "kubectl get",
    "cli/commands/fault.ts": "mockube fault, mockube fault",
    "cli/help/common-flags.ts": "mockube $",
    "cli/help/first-screen.ts": "mockube check, mockube ui, mockube url, mockube why, mockube down",
    "cli/help/host-examples.ts": "mockube kubeconfig",
    "cli/commands/node/index.ts": "mockube fault",
    "cli/commands/snapshot.ts": "mockube snapshot, mockube snapshot",
    "cli/commands/up/command.ts": "mockube down",
    "cli/commands/why.ts": "mockube check",
    "cluster/arguments/target-arguments.ts": "mockube why, mockube why",
    "cluster/manifests/read.ts": "kubectl kustomize, helm template",
    "cluster/manifests/scan.ts": "helm template",
    "cluster/options/flags/definitions.ts": "mockube export, mockube export, mockube clock",
    "cluster/options/flags/value-types.ts": "mockube run",
  },
  "It only names a command, without the arguments that would change a cluster": {
    "cli/commands/dns/plan.ts": "mockube dns, mockube dns",
    "client/kubeconfig/select-context.ts": "kubectl config",
    "client/remote/cluster-api.ts": "kubectl config",
    "cluster/methods/wait/local-ready.ts": "mockube run, mockube run",
    "cluster/control/objects.ts": "kubectl port-forward",
    "cluster/assembly/local-warnings.ts": "mockube run",
    "cluster/control/run.ts": "mockube run, mockube run",
    "controllers/cert-manager/types.ts": "mockube run",
    "diagnosis/korean/network.ts": "kubectl exec, kubectl exec",
    "diagnosis/korean/real-programs.ts": "mockube run, mockube run",
    "diagnosis/refusals/running.ts": "kubectl exec",
    "diagnosis/rules/real-programs.ts": "mockube run",
    "kubelet/pod/hold.ts": "mockube run",
    "runtimes/common/volumes.ts": "mockube run",
    "runtimes/local/mapping.ts": "kubectl port-forward",
    "server/webhooks/services.ts": "mockube run",
    "simulation/images/real-image-advice.ts": "mockube run",
    "simulation/commands/editors/nano/index.ts": "kubectl exec",
    "simulation/commands/editors/vi/index.ts": "kubectl exec",
    "storage/sqlite/copy-check.ts": "mockube export",
    "testing/check/judge-configuration.ts": "helm upgrade, kubectl apply",
    "testing/check/recording/rehearsal.ts": "helm upgrade",
    "testing/load/source.ts": "mockube load",
    "ui/server/routes.ts": "mockube ui, mockube ui",
  },
  "It is no command": {
    "testing/guard/environment.ts": '"kubectl"',
    "cli/commands/class/start.ts": '"kubectl"',
    "cli/help-topic.ts": "mockube help",
    "cli/commands/lab/start.ts": "mockube ui, mockube ui",
    "cli/commands/version.ts": "mockube $",
    "client/component/outside-clients.ts": "kubectl get, kubectl get",
    "controllers/external/index.ts": '"mockube"',
    "diagnosis/symptoms/harmless.ts": "kubectl create",
    "runtimes/local/version.ts": "mockube $, mockube $",
    "containers/contract/config.ts": "mockube run",
    "storage/sqlite/seal.ts": "mockube $",
    "testing/process/launcher-scripts.ts": "mockube $, mockube $, mockube $",
    "ui/markdown/inline-code.tsx": "mockube help",
  },
};

it("finds no command that could reach another cluster than its message is about", () => {
  const found = projectFiles()
    .filter((file) => /\.tsx?$/.test(file) && !SKIPPED_FILES.test(file))
    .flatMap((file) => findCommands(read(file)).map((text) => `${file}: ${text.replace(/,$/, "")}`));
  const listed = Object.values(EXCEPTIONS)
    .flatMap((files) => Object.entries(files))
    .flatMap(([file, texts]) => texts.split(", ").map((text) => `${file}: ${text}`));
  expect(found.sort()).toEqual(listed.sort());
});

it.each([
  "say`run kubectl label namespace a b=c`",
  "advise`undo it: helm rollback shop`",
  'warn("cat a | kubectl -n shop frobnicate")',
  'const line = "echo $(kubectl get pods)";',
  'localCommand(\n  "kubectl",\n  "drain",\n)',
  '["mockube", "node", "stop"].join(" ")',
  '"노드를 시작하세요 (mockube node start {0})"',
])("notices %j", (source) => expect(findCommands(source)).toHaveLength(1));
