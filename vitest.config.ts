import { availableParallelism } from "node:os";
import path from "node:path";
import { defaultExclude, defineConfig, mergeConfig, type TestUserConfig, type ViteUserConfig } from "vitest/config";
import { parseCLI } from "vitest/node";
import { FileDurations } from "./test/support/durations.js";
import { LongSuitesFirst } from "./test/support/sequencer.js";
import { MissingTools } from "./test/support/tools.js";

/** Tests that are slow, or that need other software. `npm run test:system` runs these, and `npm test` all others. */
const SYSTEM_PATTERN = "{test,examples}/**/*.system.test.ts";

/** Tests that need Podman. They exist only under scripts/real-images/isolate.sh, which gives them a private store. */
const IMAGES_PATTERN = "{test,examples}/**/*.images.test.ts";

/** Long suites that are in both projects, and divide their cases with `sampled`. */
export const SAMPLED_TESTS = [
  "test/cluster/waiting/rollout.test.ts",
  "test/cluster/copies/carryover/generated.test.ts",
  "test/cluster/copies/comeback/generated.test.ts",
  "test/cluster/faults/refused-writes/refused-writes.test.ts",
  "test/cluster/parity/parity.test.ts",
  "test/cluster/parity/ways/ways.test.ts",
  "test/controllers/scheduler/wake-ups/random.test.ts",
  "test/diagnosis/planted/planted.test.ts",
  "test/random/random.test.ts",
  "test/random/repeat/repeat.test.ts",
  "test/random/traffic/traffic.test.ts",
];
/** These variables choose the cases, which then all run in one project. */
const areCasesChosen = ["MOCKUBE_SEED", "MOCKUBE_LONG", "MOCKUBE_MINUTES"].some((name) => process.env[name]);

/**
 * A single run imports the sources with Node's own loader, which saves Vite's costly transform for its module runner.
 * Watch mode and coverage need Vite's module graph and source maps.
 */
const { run, watch, coverage } = parseCLI(["vitest", ...process.argv.slice(2)], { allowUnknownOptions: true }).options;
const NODE_LOADER: TestUserConfig = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: ["test/support/loader/register.mjs"],
};
const loader = run && !watch && !coverage ? NODE_LOADER : {};

const HEAP_FLAGS = [
  // with these sizes in MiB, most tests' clusters are garbage before V8 copies or marks them
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--initial-old-space-size=1000",
  // V8 would otherwise collect and shrink the heap whenever a test waits for a while
  "--no-memory-reducer",
];

/** The file to which each test file's duration is appended. */
const durations = process.env.MOCKUBE_TEST_DURATIONS;

const SHARED: ViteUserConfig = {
  // Vite does not know the attribute `type: "text"`, with which the sources import scripts and the page of recipes
  plugins: [
    {
      name: "scripts-as-text",
      transform: {
        filter: { id: /\.(sh|zsh|fish|pl|py|md)$/ },
        handler: (text) => `export default ${JSON.stringify(text)};`,
      },
    },
  ],
  resolve: {
    // the examples import the library by its package name
    alias: [
      { find: /^mockube$/, replacement: path.join(import.meta.dirname, "cluster/index.ts") },
      { find: /^mockube\/(.+)$/, replacement: path.join(import.meta.dirname, "testing/runners/$1.ts") },
    ],
  },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  test: {
    // timeouts only end tests that hang: no test may fail because the machine is busy
    testTimeout: 240_000,
    hookTimeout: 240_000,
    expect: { poll: { timeout: 60_000 } },
    // values in the titles of table tests are cut at 40 characters by default
    chaiConfig: { truncateThreshold: 120 },
    // also reaches the programs from the docs, which run unchanged in child processes
    env: {
      MOCKUBE_WAIT_TIMEOUT_MS: "60000",
      // no test writes to ~/.cache
      MOCKUBE_CODE_CACHE: "off",
      // the contributor's kubeconfig changes no result. Tests of the guards turn them on, and have a home folder of their own.
      MOCKUBE_OWN_CLUSTER: "allow",
      // no test reaches another machine, and every Node process would parse these certificates
      NODE_EXTRA_CA_CERTS: "",
      // kubectl would spend a quarter of its short life on garbage collection
      GOGC: "400",
      // the workers keep all cores busy, so more threads in kubectl, Helm or Podman would only spin and wake each other
      GOMAXPROCS: "1",
      // Before 1.34, kubectl reads WebSocket messages before it has created its streams. On a busy machine it then
      // discards output, and prints "Unknown stream id". Source: readyChan in client-go's remotecommand/websocket.go.
      KUBECTL_REMOTE_COMMAND_WEBSOCKETS: "false",
    },
    // a new worker for each file would load all sources again
    isolate: false,
    setupFiles: ["test/support/setup.ts"],
  },
};
const project = (test: TestUserConfig): ViteUserConfig => mergeConfig({ test }, SHARED);

export default defineConfig({
  test: {
    // the default is one worker on two cores, but many tests only wait for a child process
    maxWorkers: Math.max(3, availableParallelism() - 1),
    // setup files run in turn, because the first registers the loader for the second
    sequence: { sequencer: LongSuitesFirst, setupFiles: "list" },
    globalSetup: ["test/support/build.ts", "test/support/locale.ts"],
    reporters: ["default", new MissingTools(), ...(durations ? [new FileDurations(durations)] : [])],
    projects: [
      project({
        ...loader,
        name: "core",
        execArgv: HEAP_FLAGS,
        include: ["test/**/*.test.ts", "examples/**/*.test.ts"],
        exclude: [...defaultExclude, SYSTEM_PATTERN, IMAGES_PATTERN],
        provide: { cases: areCasesChosen ? "all" : "sample" },
      }),
      project({
        ...loader,
        name: "system",
        execArgv: HEAP_FLAGS,
        include: [SYSTEM_PATTERN, ...(areCasesChosen ? [] : SAMPLED_TESTS)],
        provide: { cases: "rest" },
        // one more on two cores, because many of these tests wait for pods in real time
        maxWorkers: Math.max(4, availableParallelism() - 1),
        // Vitest requires this of a project with its own number of workers
        sequence: { groupOrder: 1 },
      }),
      project({
        // on Vite's module runner, because these tests spy on a module's export
        name: "images",
        include: process.env.MOCKUBE_TEST_IMAGES ? [IMAGES_PATTERN] : [],
        // the files share one store
        maxWorkers: 1,
        sequence: { groupOrder: 2 },
      }),
    ],
    coverage: {
      provider: "v8",
      include: ["**/*.{ts,tsx}"],
      exclude: ["test/**", "scripts/**", "examples/**", "dist/**", "**/*.d.ts"],
      reporter: ["text-summary", "html"],
      reportOnFailure: true,
    },
  },
});
