/** Lists the sources that print a `mockube` command. Give new advice a test that runs it as it was printed. */
import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

/** Each test takes commands from the messages of these files, and runs them. */
const FOLLOWED_BY: Readonly<Record<string, readonly string[]>> = {
  "test/testing/check/isolation.system.test.ts": ["testing/check/kustomization.ts"],
  "test/cli/down-selection.system.test.ts": ["cli/selection/ambiguity.ts"],
  "test/cli/advised-commands.system.test.ts": [
    "cli/advice/advised-command.ts",
    "cli/program.ts",
    "cli/commands/up/default-class-notice.ts",
    "cli/commands/dns/setup.ts",
    "cli/commands/exec/index.ts",
    "cli/help/first-screen.ts",
    "cli/commands/kind/clusters.ts",
    "cli/commands/kubeconfig.ts",
    "cli/commands/lab/actions.ts",
    "cli/commands/lab/text.ts",
    "cli/commands/nodes/index.ts",
    "cli/commands/run.ts",
    "cli/selection/target.ts",
    "cli/commands/up/ignored-flags.ts",
    "cli/commands/up/index.ts",
    "cli/advice/resume-command.ts",
    "cli/advice/separate-cluster.ts",
    "cli/commands/up/summary.ts",
    "client/explanations/usage.ts",
    "cluster/options/config-file/decode.ts",
    "cluster/options/flags/value-types.ts",
    "controllers/volume/default-class.ts",
    "kubelet/pod-workers/why.ts",
    "labs/text/phrases.ts",
    "labs/engine/restart-command.ts",
    "labs/import/phrases.ts",
    "testing/process/launcher-scripts.ts",
  ],
  "test/cli/commands/lab/teacher.system.test.ts": ["cli/commands/class/setup-warnings.ts"],
  "test/cli/powershell-advice.system.test.ts": ["cli/help/host-examples.ts"],
  "test/cli/record.test.ts": ["cli/commands/data/export.ts"],
  "test/diagnosis/advice/follow.system.test.ts": [
    "diagnosis/causes/new-nodes.ts",
    "diagnosis/fixes/nodes.ts",
    "diagnosis/causes/pods.ts",
    "diagnosis/causes/scheduling.ts",
    "diagnosis/storage/place.ts",
    "diagnosis/storage/recipes.ts",
  ],
  "test/runtimes/oci/commands.images.test.ts": [
    "cluster/state/real-images-file.ts",
    "cluster/assembly/local-warnings.ts",
    "diagnosis/rules/simulated-images.ts",
    "simulation/images/real-image-advice.ts",
  ],
};

/**
 * These messages have no complete command of their own. They name a flag or a help text, leave an argument to the user,
 * or repeat a command that the tests above run.
 */
const POINTERS: Readonly<Record<string, string>> = {
  "cli/help/common-flags.ts": "up --help-all",
  "cli/selection/known-clusters.ts": "list",
  "cluster/arguments/target-arguments.ts": "why TYPE/NAME",
  "diagnosis/rules/host-paths.ts": "--nodes 1",
  "kubelet/pod/hold.ts": "exec",
  "labs/engine/progress.ts": "lab list, lab start NAME",
  "server/webhooks/services.ts": "--service",
  "simulation/kernel/unsimulated.ts": "up --help",
  "storage/sqlite/copy-check.ts": "export FOLDER",
  "ui/lab/result.tsx": "lab start",
  "ui/server/routes.ts": "ui",
  "ui/texts/en.ts": "ui, course, lab start, and the commands of a class's terminal",
  "ui/views/injected-faults.tsx": "fault remove, as a tooltip",
};

/** These files only name mockube or a command, as in a help text or a label. */
const NO_ADVICE = [
  "cli/commands/data/record.ts",
  "cli/commands/dns/plan.ts",
  "cli/commands/fault.ts",
  "cli/selection/kind-marker.ts",
  "cli/commands/lab/index.ts",
  "cli/commands/lab/labs-option.ts",
  "cli/commands/lab/start.ts",
  "cli/commands/lifecycle/down.ts",
  "cli/selection/find.ts",
  "cli/commands/lifecycle/list.ts",
  "cli/commands/node/add.ts",
  "cli/commands/node/index.ts",
  "cli/commands/snapshot.ts",
  "cli/commands/up/command.ts",
  "cli/background/start-lock.ts",
  "cli/commands/version.ts",
  "cli/commands/why.ts",
  "cluster/methods/wait/local-ready.ts",
  "cluster/options/flags/definitions.ts",
  "cluster/control/run.ts",
  "controllers/cert-manager/types.ts",
  "diagnosis/rules/real-programs.ts",
  "labs/engine/buttons.ts",
  "labs/engine/claim-folder.ts",
  "runtimes/common/volumes.ts",
  "runtimes/local/version.ts",
  "containers/contract/config.ts",
  "storage/sqlite/file.ts",
  "storage/sqlite/seal.ts",
  "testing/load/source.ts",
  "ui/texts/class.ts",
  "ui/texts/course.ts",
];

const SKIPPED_FILES = /^(test|scripts|examples|\.ci)\/|\/(generated|korean)\/|\/ko\.ts$/;
/** Comments, the examples of --help, and checks of the platform. */
const SKIPPED_LINES = /^\s*(\/\/|\/?\*|\$ |requirePosixShell).*$/gm;

it("lists every source file that prints a mockube command", () => {
  const names = [...read("cli/program.ts").matchAll(/^ +"?([a-z-]+)"?: async/gm)].map(([, name]) => name);
  const command = new RegExp(
    `mockube ((${names.join("|")})\\b|with --|\\$\\{)|advisedCommand\\(|(command|clusterCommandLine)\\("mockube"`,
  );
  const files = projectFiles();
  const sources = files.filter((file) => /\.tsx?$/.test(file) && !SKIPPED_FILES.test(file));
  const found = sources.filter((file) => command.test(read(file).replace(SKIPPED_LINES, "")));
  const listed = new Set([...Object.values(FOLLOWED_BY).flat(), ...Object.keys(POINTERS), ...NO_ADVICE]);
  expect(found.sort()).toEqual([...listed].sort());
  expect(files).toEqual(expect.arrayContaining(Object.keys(FOLLOWED_BY)));
});
