// Creates the wheel of languages/python: the plugin, and the built server, which it starts if no other is there. Python
// needs no build tools for this.
import { createHash } from "node:crypto";
import { zip } from "./archives.mjs";

/** Reads a value of pyproject.toml, whose strings and lists are also valid JSON. */
function setting(project, key) {
  const found = new RegExp(`^${key} = (.+)$`, "m").exec(project);
  if (!found) throw new Error(`pyproject.toml has no ${key}`);
  return JSON.parse(found[1]);
}

function metadata(project, readme, version) {
  const lines = [
    "Metadata-Version: 2.1",
    `Name: ${setting(project, "name")}`,
    `Version: ${version}`,
    `Summary: ${setting(project, "description")}`,
    "License: Apache-2.0",
    ...setting(project, "classifiers").map((value) => `Classifier: ${value}`),
    `Requires-Python: ${setting(project, "requires-python")}`,
    ...setting(project, "dependencies").map((value) => `Requires-Dist: ${value}`),
    "Description-Content-Type: text/markdown",
  ];
  return `${lines.join("\n")}\n\n${readme}`;
}

/** Whether `mockube up` needs this file of the npm package. */
const isServerFile = (name) =>
  /^(dist\/|package\.json$|LICENSE$)/.test(name) && !/^dist\/(bench|runners)\/|\.d\.c?ts$/.test(name);

/** `python`: the files of languages/python; `server`: those of the npm package. */
export function makeWheel({ python, server, version }) {
  const project = python.get("pyproject.toml").toString();
  const files = new Map();
  for (const [name, content] of python) if (name.startsWith("src/")) files.set(name.slice("src/".length), content);
  for (const [name, content] of server) if (isServerFile(name)) files.set(`pytest_mockube/mockube/${name}`, content);

  const distribution = `pytest_mockube-${version}`;
  const info = `${distribution}.dist-info`;
  files.set(`${info}/METADATA`, metadata(project, python.get("README.md"), version));
  files.set(`${info}/WHEEL`, "Wheel-Version: 1.0\nGenerator: mockube\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
  files.set(`${info}/entry_points.txt`, `[pytest11]\nmockube = ${setting(project, "mockube")}\n`);
  files.set(`${info}/LICENSE`, server.get("LICENSE"));
  const sums = [...files].map(([name, content]) => {
    const bytes = Buffer.from(content);
    return `${name},sha256=${createHash("sha256").update(bytes).digest("base64url")},${bytes.length}\n`;
  });
  files.set(`${info}/RECORD`, `${sums.join("")}${info}/RECORD,,\n`);
  return { name: `${distribution}-py3-none-any.whl`, content: zip(files) };
}
