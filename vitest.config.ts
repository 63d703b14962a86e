import { devNull } from "node:os";
import path from "node:path";
import { defaultExclude, defineConfig } from "vitest/config";
import { lanes } from "./test/support/lanes.js";
import { memoryFolder } from "./test/support/memoryfolder.js";
import { askedFor, testsNear } from "./test/support/near.js";
import { Slowest } from "./test/support/slowest.js";
import { filesOf } from "./test/support/system.js";
import { MissingTools } from "./test/support/tools.js";

/** As in test/support/wait-for.ts, which only tests can import. */
const WAIT_MS = 60_000;
const root = import.meta.dirname;
const near = askedFor(root, process.argv);

function files(mode: string): { include: string[]; exclude?: string[] } {
  if (near) return { include: [...near] };
  const { include, exclude } = filesOf(mode, process.argv);
  return { include, exclude: [...defaultExclude, ...exclude] };
}

export default defineConfig(({ mode }) => ({
  test: {
    // timeouts only end tests that hang: no test may fail because the machine is busy
    testTimeout: 2 * WAIT_MS,
    hookTimeout: 4 * WAIT_MS,
    expect: { poll: { timeout: WAIT_MS } },
    ...files(mode),
    ...lanes(),
    // a new worker for each file would load all sources again
    isolate: false,
    env: {
      // of Go programs: a third of kubectl's work would be garbage collection, and threads that look for work
      GOGC: "400",
      GOMAXPROCS: "1",
      // Tests ask no server that has a certificate of a public authority. Node would parse all of these in each process, which takes longer than its start
      NODE_EXTRA_CA_CERTS: "",
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --use-openssl-ca`,
      SSL_CERT_FILE: devNull,
      SSL_CERT_DIR: devNull,
      ...memoryFolder(),
    },
    // two more than the cores of a small machine: many tests wait for programs that they have started
    maxWorkers: 4,
    reporters: ["default", new Slowest(), new MissingTools()],
    // Vitest does not see what Node loads
    watchTriggerPatterns: [{ pattern: /(?<!\.test)\.tsx?$/, testsToRun: (file) => testsNear(root, new Set([path.resolve(root, file)])) }],
    // Node loads the modules of tests, not Vitest
    globalSetup: "test/support/native/setup.mjs",
    runner: "test/support/native/runner.mjs",
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: ["--import", new URL("test/support/native/quiet.mjs", import.meta.url).href],
  },
}));
