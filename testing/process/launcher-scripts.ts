/** Builds and writes the shell scripts that stand in for other programs, such as kube-apiserver and kind. */
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import path from "node:path";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { UserError } from "../../host/user-error.js";
import { quoteForHostShell } from "./shell-quote.js";

/** The mockube command that writes a script. */
type ScriptWriter = "envtest-assets" | "kind-assets";

/** The paths of Node and mockube when the scripts were written. */
export interface ScriptPaths {
  readonly node: string;
  /** The path of the command's script. */
  readonly main: string;
}

export const scriptMarker = (writer: ScriptWriter): string => `Written by mockube ${writer}`;
export const scriptHeader = (writer: ScriptWriter): string => `#!/bin/sh\n# ${scriptMarker(writer)}\n`;

/**
 * Returns the shell code that runs `mockube NAME`. It uses the recorded paths of Node and mockube, or the PATH if one of
 * them has moved.
 */
export const launchCode = (writer: ScriptWriter, name: string, { node, main }: ScriptPaths): string =>
  `node=${quoteForHostShell(node)}
main=${quoteForHostShell(main)}
if [ -f "$main" ]; then
  [ -x "$node" ] || node=node
  exec "$node" "$main" ${name} "$@"
fi
if command -v mockube > /dev/null; then exec mockube ${name} "$@"; fi
echo "${name}: mockube is no longer at $main, and not on the PATH: install it, and run \\\`mockube ${writer} \\"\${0%/*}\\"\\\`" >&2
exit 127
`;

/** Reads only the start of the file, which may be a large binary. */
export function isWrittenBy(writer: ScriptWriter, file: string): boolean {
  const header = scriptHeader(writer);
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(header.length);
    readSync(descriptor, bytes, 0, bytes.length, 0);
    return bytes.toString("latin1") === header;
  } finally {
    closeSync(descriptor);
  }
}

/** Protects real programs, such as those that setup-envtest downloads, from being overwritten. */
export function assertReplaceable(writer: ScriptWriter, file: string): void {
  if (existsSync(file) && !isWrittenBy(writer, file))
    throw new UserError(
      `${file} already exists and was not created by mockube: choose another folder, or delete it first`,
    );
}

/** Replaces the file or link atomically, because a test suite may be starting at the same time. */
export function writeProgram(folder: string, name: string, text: string): void {
  const temporary = path.join(folder, `.${name}.${process.pid}`);
  replaceFileSync(path.join(folder, name), text, { mode: 0o755, temporary });
}
