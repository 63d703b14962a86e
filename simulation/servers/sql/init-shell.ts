/**
 * The shell of an entry point, into which it sources init scripts. Each script runs in a process of its own, so that it
 * can be skipped alone, and leaves its variables, functions, options and folder to the next.
 */

import type { Process, ProcessStart } from "../../kernel/program.js";
import { noop, writableDescriptor } from "../../kernel/streams/descriptor.js";
import { descriptorsWithoutLock } from "../database/lock.js";

/** In the place of an exit code: a sourced script has ended the entry point with `exit 0`, so no server starts. */
export const EXITED_EARLY = -1;

const STATE_FD = 77;
const PRINT_STATE = `{ declare -p; declare -f; printf 'cd %q\\n' "$PWD"; set +o; } >&${STATE_FD}`;
/** The shell sets these itself. */
const OWN_VARIABLES = /^declare -\S+ (?:BASH\w*|E?UID|PPID|SHELLOPTS|SHLVL|PWD|_)(?:=.*)?\n/gm;

const FILE_ENV = `file_env() {
  local mockube_file=\${1}_FILE mockube_value=\${!1:-\${2-}}
  if [ -n "\${!mockube_file-}" ]; then
    [ -z "\${!1-}" ] || { echo "error: both $1 and $mockube_file are set (but are exclusive)" >&2; exit 1; }
    mockube_value=$(cat "\${!mockube_file}")
  fi
  export "$1=$mockube_value"
  unset "$mockube_file"
}`;

export class InitShell {
  /** Restores the shell for the next command. */
  private state: string;
  /** What the last command has left, which is nothing unless it has reached its end. */
  private printed: Uint8Array[] = [];

  /** `definitions` and `variables` are what the entry point defines for its scripts, apart from `file_env`. */
  constructor(
    private readonly process: Process,
    private env: ReadonlyMap<string, string>,
    definitions: string,
    variables: Readonly<Record<string, string>>,
  ) {
    const assignments = Object.entries(variables).map(([name, value]) => `${name}='${value.replaceAll("'", "'\\''")}'`);
    this.state = [FILE_ENV, ...assignments, definitions].join("\n");
  }

  get hasExited(): boolean {
    return this.printed.length === 0;
  }

  /** Describes the process that runs a command, in which `$f` is the path. */
  plan(command: string, path: string): ProcessStart {
    if (!this.hasExited) {
      this.state = Buffer.concat(this.printed).toString().replace(OWN_VARIABLES, "");
      this.env = new Map();
    }
    const printed: Uint8Array[] = [];
    this.printed = printed;
    const collector = writableDescriptor({
      write(bytes, done) {
        printed.push(bytes.slice());
        done(true);
        return noop;
      },
    });
    const script = [this.state, "f=$1; shift", command, PRINT_STATE].join("\n");
    return {
      args: ["bash", "-c", script, "/usr/local/bin/docker-entrypoint.sh", path],
      env: this.env,
      descriptors: new Map([...descriptorsWithoutLock(this.process), [STATE_FD, collector]]),
    };
  }
}
