/** Lists the sources that print a `mockube` command. Give new advice a test that runs it as it was printed. */
import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

/** Each test takes commands from the messages of these files, and runs them. */
const FOLLOWED_BY: Readonly<Record<string, readonly string[]>> = {
  "test/cli/down-selection.system.test.ts": ["cli/lifecycle/ambiguity.ts"],
  "test/cli/advised-commands.system.test.ts": [
    "cli/advised-command.ts",
    "cli/commands.ts",
    "cli/default-class-notice.ts",
    "cli/dns/setup.ts",
    "cli/exec.ts",
    "cli/first-screen.ts",
    "cli/kind/clusters.ts",
    "cli/kubeconfig.ts",
    "cli/lab/actions.ts",
    "cli/lab/text.ts",
    "cli/nodes/index.ts",
    "cli/run.ts",
    "cli/target.ts",
    "cli/up/ignored-flags.ts",
    "cli/up/index.ts",
    "cli/up/resume-command.ts",
    "cli/up/separate-cluster.ts",
    "cli/up/summary.ts",
    "client/explanations/usage.ts",
    "cluster/options/config-file/decode.ts",
    "cluster/options/flags/value-types.ts",
    "controllers/volume/default-class.ts",
    "kubelet/pod-workers/why.ts",
    "labs/engine/phrases.ts",
    "labs/engine/restart-command.ts",
    "labs/import/phrases.ts",
    "testing/process/launcher-scripts.ts",
  ],
  "test/cli/lab/teacher.system.test.ts": ["cli/class/setup-warnings.ts"],
  "test/cli/powershell-advice.system.test.ts": ["cli/host-examples.ts"],
  "test/cli/record.test.ts": ["cli/data/export.ts"],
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
  "cli/lifecycle/known-clusters.ts": "list",
  "cluster/arguments/target-arguments.ts": "why TYPE/NAME",
  "diagnosis/rules/host-paths.ts": "--nodes 1",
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
  "cluster/methods/wait/local-ready.ts",
  "cluster/options/flags/definitions.ts",
  "cluster/control/run.ts",
  "controllers/cert-manager/types.ts",
  "diagnosis/rules/real-programs.ts",
  "labs/engine/buttons.ts",
  "runtimes/host/volumes.ts",
  "runtimes/local/version.ts",
  "simulation/container/config.ts",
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
