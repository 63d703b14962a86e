// Reads and checks the Node that goes into a standalone package. It is never run, so it can be for any platform.
import { existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { checkBinary, UnusableRuntime } from "./platform.mjs";

const REMEDY = "Unpack one of Node's official builds, and name its folder with --node.";

function readLicense(folder) {
  // the places in Node's archives, and in NodeSource's packages
  const places = ["LICENSE", "share/doc/nodejs/LICENSE"].map((file) => path.join(folder, file));
  // in a shared prefix such as /usr/local, the file can be another program's
  const text = places
    .filter((file) => existsSync(file))
    .map((file) => readFileSync(file))
    .find((content) => content.includes("Node.js is licensed"));
  if (!text) throw new UnusableRuntime(`Node's licence is not at ${places.join(" or ")}. ${REMEDY}`);
  return text;
}

function readRequired(file) {
  if (!existsSync(file) || !statSync(file).isFile()) throw new UnusableRuntime(`there is no file ${file}. ${REMEDY}`);
  return readFileSync(file);
}

function readProgram(file, platform) {
  const content = readRequired(file);
  const build = checkBinary(file, content, platform, REMEDY);
  return { content, build, platform: build.platform, license: readLicense(path.join(file, "../..")) };
}

/** The Node that runs this script. */
export const readOwnNode = () => readProgram(process.execPath, `${process.platform}-${process.arch}`);

/** The Node in an unpacked distribution. `platform` is optional; `range` has the form of `engines`, as in ">=26.0.0". */
export function readDistribution({ folder, platform }, range) {
  const program = readProgram(path.join(folder, "bin/node"), platform);
  const headerFile = path.join(folder, "include/node/node_version.h");
  const major = /^#define NODE_MAJOR_VERSION +(\d+)/m.exec(readRequired(headerFile).toString())?.[1];
  if (!major) throw new UnusableRuntime(`${headerFile} does not have Node's version. ${REMEDY}`);
  if (Number(major) < Number(/\d+/.exec(range)[0]))
    throw new UnusableRuntime(`${folder} has Node ${major}, but mockube needs ${range}.`);
  return program;
}
