/** Remembers what a container's programs have read, so that the diagnosis mentions nothing that they have not. */

import type { ProgramInputs } from "../../../containers/contract/index.js";

const MAX_VARIABLES = 256;
const MAX_PATHS = 32;
const MAX_LENGTH = 254;

export class InputRecord implements ProgramInputs {
  variables: Map<string, boolean> | undefined;
  missingPaths: Set<string> | undefined;

  addVariable(name: string, isSet: boolean): void {
    this.variables ??= new Map();
    if (this.variables.size < MAX_VARIABLES && name.length <= MAX_LENGTH) this.variables.set(name, isSet);
  }

  addMissingPath(path: string): void {
    if (path.length > MAX_LENGTH) return;
    this.missingPaths ??= new Set();
    this.missingPaths.add(path);
    if (this.missingPaths.size > MAX_PATHS) this.missingPaths.delete(this.missingPaths.values().next().value ?? "");
  }
}
