// Builds dist/ when npm runs `prepare`.
//
// npm installs a git dependency in several steps: it installs a clone with all its packages, runs this script there,
// runs it again when it packs the clone, and installs the package. Only the second run needs dist/.
import { spawn } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isCurrent } from "./build-stamp.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const { _PACOTE_NO_PREPARE_: inClone, npm_package_resolved: packing } = process.env;
/** The time between two lines of progress, so that users see that the build is still running. */
const PROGRESS_INTERVAL_MS = 8000;

/** The build would otherwise end in a stack trace. */
function exitIfUnwritable() {
  const folder = existsSync(`${root}dist`) ? `${root}dist` : root;
  try {
    accessSync(folder, constants.W_OK);
  } catch {
    console.error(
      `mockube must be built for these sources and Node ${process.versions.node}, but you cannot write to ${folder}: make a clone of your own, or ask its owner to build it`,
    );
    process.exit(1);
  }
}

function build() {
  exitIfUnwritable();
  try {
    import.meta.resolve("esbuild");
  } catch {
    console.error("mockube cannot be built, because its development dependencies are missing: run `npm ci` first");
    process.exit(1);
  }
  const from = Date.now();
  console.log("Building mockube");
  const timer = setInterval(
    () => console.log(`Still building mockube, for ${Math.round((Date.now() - from) / 1000)} s now`),
    PROGRESS_INTERVAL_MS,
  );
  spawn(process.execPath, [`${root}scripts/build.mjs`], { stdio: "inherit" }).on("close", (code, signal) => {
    clearInterval(timer);
    // A crash of Node prints nothing.
    if (code !== 0) console.error(`The build of mockube failed with ${signal ?? `exit code ${code}`}`);
    process.exitCode = code === 0 ? 0 : 1;
  });
}

// npm only warns about `engines`, and the build would end in a stack trace
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`mockube requires Node 26 or newer, but this is Node ${process.versions.node}`);
  process.exit(1);
}

if ((!inClone || packing) && !isCurrent(root)) build();
