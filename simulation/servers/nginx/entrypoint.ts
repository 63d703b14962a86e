import type { Process, Program } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import { listFiles } from "../../lib/io/write.js";
import { minorOf } from "./builds.js";
import { DEFAULT_SITE_CONF } from "./messages.js";

const ENTRYPOINT_SCRIPTS = [
  "10-listen-on-ipv6-by-default.sh",
  "15-local-resolvers.envsh",
  "20-envsubst-on-templates.sh",
  "30-tune-worker-processes.sh",
];
const SITE_FILE = "/etc/nginx/conf.d/default.conf";

/** Returns the messages that the entry point's first script prints about the default site. */
function siteNotes(process: Process): readonly string[] {
  const { files } = process;
  if (files.kind(SITE_FILE) !== "file") return [`${SITE_FILE} is not a file or does not exist`];
  if (!files.may(SITE_FILE, "write")) return [`can not modify ${SITE_FILE} (read-only file system?)`];
  const isPackaged = Buffer.from(files.read(SITE_FILE)).toString() === DEFAULT_SITE_CONF;
  return [
    `Getting the checksum of ${SITE_FILE}`,
    isPackaged ? `Enabled listen on IPv6 in ${SITE_FILE}` : `${SITE_FILE} differs from the packaged version`,
  ];
}

const inputFolders = ({ env }: Process): string[] => [
  "/docker-entrypoint.d",
  env.get("NGINX_ENVSUBST_TEMPLATE_DIR") || "/etc/nginx/templates",
];

/** The user's scripts and templates, which the simulated entry point does not apply. */
export const skippedEntrypointFiles = (process: Process): string[] =>
  inputFolders(process).flatMap((path) => listFiles(process.files, path));

/** Prints what the entry point prints while it runs the scripts in /docker-entrypoint.d. */
async function simulateEntrypointScripts(process: Process, version: string): Promise<void> {
  const printLine = (text: string): Promise<void> => process.stdout.write(`/docker-entrypoint.sh: ${text}\n`);
  await printLine("/docker-entrypoint.d/ is not empty, will attempt to perform configuration");
  await printLine("Looking for shell scripts in /docker-entrypoint.d/");
  for (const script of ENTRYPOINT_SCRIPTS) {
    const isSourced = script.endsWith(".envsh");
    // The `.envsh` script is only in versions 1.25 and later.
    if (isSourced && minorOf(version) < 25) continue;
    await printLine(`${isSourced ? "Sourcing" : "Launching"} /docker-entrypoint.d/${script}`);
    const notes = script === ENTRYPOINT_SCRIPTS[0] ? siteNotes(process) : [];
    for (const note of notes) await process.stdout.write(`${script}: info: ${note}\n`);
  }
  await reportServer(process, { reads: inputFolders(process) });
  await printLine("Configuration complete; ready for start up");
}

/** Docker's entry point of the image. Source: github.com/nginxinc/docker-nginx, entrypoint/. */
export const entrypoint =
  (version: string): Program =>
  async (process) => {
    const [, ...command] = process.args;
    if (command[0] === "nginx" || command[0] === "nginx-debug") await simulateEntrypointScripts(process, version);
    return process.become(command);
  };
