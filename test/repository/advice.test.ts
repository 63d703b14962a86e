/** Lists the sources that print a `mockube` command. Give new advice a test that runs it as it was printed. */
import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

/** Each test takes commands from the messages of these files, and runs them. */
const FOLLOWED_BY: Readonly<Record<string, readonly string[]>> = {
  "test/cli/advised-commands.system.test.ts": [
    "cli/advised-command.ts",
    "cli/commands.ts",
    "cli/default-class-notice.ts",
    "cli/dns/setup.ts",
    "cli/kind/clusters.ts",
    "cli/kubeconfig.ts",
    "cli/lab/actions.ts",
    "cli/nodes/index.ts",
    "cli/run.ts",
    "cli/target.ts",
    "cli/up/ignored-flags.ts",
    "cli/up/resume-command.ts",
    "cli/up/separate-cluster.ts",
    "cli/up/summary.ts",
    "cluster/options/flags/value-types.ts",
    "controllers/volume/default-class.ts",
    "labs/engine/phrases.ts",
    "labs/engine/restart-command.ts",
    "labs/import/phrases.ts",
  ],
  "test/cli/record.test.ts": ["cli/data/export.ts"],
  "test/diagnosis/advice/follow.system.test.ts": [
    "diagnosis/causes/new-nodes.ts",
    "diagnosis/causes/nodes.ts",
    "diagnosis/causes/pods.ts",
  ],
  "test/runtimes/oci/commands.images.test.ts": ["cluster/state/real-images-file.ts", "simulation/images/simulated.ts"],
};

/** Advice that no test takes from its message, including the remaining advice of the files above. */
const NOT_FOLLOWED: Readonly<Record<string, string>> = {
  "cli/class/setup-warnings.ts": "lab test",
  "cli/commands.ts": "the replacements for create, kubectl, service, ip, tunnel and dashboard",
  "cli/exec.ts": "an example of --",
  "cli/lab/actions.ts": "lab start, below the list of labs",
  "cli/lab/text.ts": "a step's commands, and lab start after an exam",
  "cli/lifecycle/known-clusters.ts": "list",
  "cli/up/index.ts": "down --kubeconfig FILE",
  "client/component/usage.ts": "clock advance",
  "cluster/calls/target-arguments.ts": "an example of why",
  "cluster/local-warnings.ts": "run --help",
  "cluster/options/config-file/decode.ts": "up --help",
  "cluster/state/real-images-file.ts": "the library's up --name NAME, and the flag for a restart",
  "diagnosis/rules/host-paths.ts": "--nodes 1",
  "kubelet/pod-workers/why.ts": "node start",
  "labs/engine/phrases.ts": "the commands inside a lab",
  "labs/engine/progress.ts": "lab list, lab start NAME",
  "labs/import/phrases.ts": "lab test, lab start",
  "server/webhooks/services.ts": "--service",
  "simulation/images/simulated.ts": "run --help",
  "storage/sqlite/copy-check.ts": "export",
  "testing/process/launcher-scripts.ts": "envtest-assets, kind-assets",
  "ui/lab/result.tsx": "lab start",
  "ui/server/routes.ts": "ui",
  "ui/texts/en.ts": "ui, course, lab start, and the commands of a class's terminal",
  "ui/views/injected-faults.tsx": "fault remove",
};

/** These files only name mockube or a command, as in a help text or a label. */
const NO_ADVICE = [
  "cli/data/record.ts",
  "cli/dns/plan.ts",
  "cli/fault.ts",
  "cli/kind/marker.ts",
  "cli/lab/index.ts",
  "cli/lab/labs-option.ts",
  "cli/lab/start.ts",
  "cli/lifecycle/down.ts",
  "cli/lifecycle/find.ts",
  "cli/lifecycle/list.ts",
  "cli/node-add.ts",
  "cli/node.ts",
  "cli/snapshot.ts",
  "cli/up/command.ts",
  "cli/up/start-lock.ts",
  "cli/version.ts",
  "cli/why.ts",
  "cluster/calls/local-ready.ts",
  "cluster/options/flags/definitions.ts",
  "cluster/run/index.ts",
  "controllers/cert-manager/types.ts",
  "diagnosis/rules/real-programs.ts",
  "labs/engine/buttons.ts",
  "runtimes/host/volumes.ts",
  "simulation/container.ts",
  "storage/sqlite/file.ts",
  "storage/sqlite/seal.ts",
  "testing/load/source.ts",
  "ui/class/texts.ts",
  "ui/course/texts.ts",
];

const SKIPPED_FILES = /^(test|scripts|examples|\.ci)\/|\/(generated|korean)\/|\/ko\.ts$/;
/** Comments, the examples of --help, and checks of the platform. */
const SKIPPED_LINES = /^\s*(\/\/|\/?\*|\$ |requirePosixShell).*$/gm;

it("lists every source file that prints a mockube command", () => {
  const names = [...read("cli/commands.ts").matchAll(/^ +"?([a-z-]+)"?: async/gm)].map(([, name]) => name);
  const command = new RegExp(`mockube ((${names.join("|")})\\b|with --|\\$\\{)|advisedCommand\\(|command\\("mockube"`);
  const files = projectFiles();
  const sources = files.filter((file) => /\.tsx?$/.test(file) && !SKIPPED_FILES.test(file));
  const found = sources.filter((file) => command.test(read(file).replace(SKIPPED_LINES, "")));
  const listed = new Set([...Object.values(FOLLOWED_BY).flat(), ...Object.keys(NOT_FOLLOWED), ...NO_ADVICE]);
  expect(found.sort()).toEqual([...listed].sort());
  expect(files).toEqual(expect.arrayContaining(Object.keys(FOLLOWED_BY)));
});
