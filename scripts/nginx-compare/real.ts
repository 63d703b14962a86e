/** Runs a case on a real server. bubblewrap gives it the paths of the image, and hides the machine's files. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { DEFAULT_HTTPD_CONF } from "../../simulation/servers/httpd/defaults.js";
import { DEFAULT_NGINX_CONF, DEFAULT_SITE_CONF, ERROR_PAGE } from "../../simulation/servers/nginx/messages.js";
import { MIME_TYPES_CONF } from "../../simulation/servers/nginx/mime-types.js";
import { startRealServer } from "../compare/real-server.js";
import { describeExit, exchange, STARTED, type WebCase } from "./outcome.js";

const IMAGE_FILES = {
  "/etc/hosts": "127.0.0.1 localhost web-0\n",
  "/etc/passwd": "www-data:x:33:33::/:\n",
  "/etc/group": "www-data:x:33:\n",
  "/etc/nginx/nginx.conf": DEFAULT_NGINX_CONF,
  "/etc/nginx/conf.d/default.conf": DEFAULT_SITE_CONF,
  "/etc/nginx/mime.types": MIME_TYPES_CONF,
  "/etc/nginx/fastcgi_params": "",
  "/etc/nginx/uwsgi_params": "",
  "/usr/share/nginx/html/50x.html": ERROR_PAGE,
  "/usr/local/apache2/conf/httpd.conf": DEFAULT_HTTPD_CONF,
  "/usr/local/apache2/conf/mime.types": "text/html html\ntext/plain txt\ntext/css css\n",
};
const EMPTY_FOLDERS = [
  "/tmp",
  "/run",
  "/var/log/nginx",
  "/var/cache/nginx",
  "/var/lib/nginx",
  "/usr/local/apache2/logs",
];
const PROGRAM_FOLDERS = ["/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib"];

/** Debian's httpd has these modules built in, and refuses to load them. */
const BUILT_IN_MODULE = /^LoadModule (?:unixd|log_config|logio|version)_module/gm;

// Both programs have bound their ports when they go into the background.
const NGINX_COMMAND = `"$0" -p /etc/nginx/ -c /etc/nginx/nginx.conf -g 'daemon on;'`;
const HTTPD_COMMAND = '"$0" -d /usr/local/apache2 -f conf/httpd.conf -C "PidFile /tmp/pid" -C "DefaultRuntimeDir /tmp"';

export async function runReal(image: string, program: string, { files, requests }: WebCase): Promise<string[]> {
  const root = mkdtempSync(join(tmpdir(), "nginx-compare-"));
  try {
    for (const [path, text] of Object.entries({ ...IMAGE_FILES, ...files })) {
      const target = join(root, join("/", path));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, text.replace(BUILT_IN_MODULE, "#"));
    }
    const prefix = join(program, "../..");
    const command = [
      ..."bwrap --unshare-user --uid 101 --unshare-pid --unshare-uts --hostname web-0 --die-with-parent".split(" "),
      ...["--bind", root, "/", "--dev", "/dev", "--proc", "/proc", "--symlink", "/run", "/var/run"],
      ...EMPTY_FOLDERS.flatMap((path) => ["--dir", path]),
      ...[...PROGRAM_FOLDERS, program, `${prefix}/lib`].flatMap((path) => ["--ro-bind-try", path, path]),
      ...["--symlink", `${prefix}/lib/apache2/modules`, "/usr/local/apache2/modules"],
      // A server can open /dev/stdout if that is a pipe, but Node gives its children sockets.
      ...[
        "sh",
        "-c",
        `{ ${image.startsWith("httpd") ? HTTPD_COMMAND : NGINX_COMMAND} && echo READY && sleep 60; } 2>&1 | cat`,
        program,
      ],
    ];
    const server = await startRealServer(command, /^READY$/m).catch((error: Error) => error);
    if (server instanceof Error) return [describeExit(server.message.replace(/^.*\n/, ""))];
    const results = [STARTED];
    for (const request of requests) results.push(await exchange(connect(request.port, "127.0.0.1"), request));
    server.signal("KILL");
    await server.exited;
    return results;
  } finally {
    rmSync(root, { recursive: true, maxRetries: 3 });
  }
}
