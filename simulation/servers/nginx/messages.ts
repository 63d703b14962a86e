/** The text of nginx's responses and log messages. */
import type { SystemError } from "../../errors.js";
import type { WebRequest } from "../../lib/net/http-server.js";

const TITLES: Readonly<Record<number, string>> = {
  301: "Moved Permanently",
  302: "Found",
  303: "See Other",
  307: "Temporary Redirect",
  308: "Permanent Redirect",
  400: "Bad Request",
  401: "Authorization Required",
  402: "Payment Required",
  403: "Forbidden",
  404: "Not Found",
  405: "Not Allowed",
  406: "Not Acceptable",
  409: "Conflict",
  410: "Gone",
  411: "Length Required",
  412: "Precondition Failed",
  413: "Request Entity Too Large",
  414: "Request-URI Too Large",
  415: "Unsupported Media Type",
  416: "Requested Range Not Satisfiable",
  421: "Misdirected Request",
  429: "Too Many Requests",
  500: "Internal Server Error",
  501: "Not Implemented",
  502: "Bad Gateway",
  503: "Service Temporarily Unavailable",
  504: "Gateway Time-out",
  505: "HTTP Version Not Supported",
  507: "Insufficient Storage",
};

/** The reason phrases of internal status codes, which clients receive as 400. */
const INTERNAL_STATUS_REASONS: Readonly<Record<number, string>> = {
  497: "The plain HTTP request was sent to HTTPS port",
};

/** Returns nginx's built-in page for a status, or an empty string if it has none. */
export function defaultStatusPage(status: number, server: string, bodyTag = "<body>"): string {
  const reason = INTERNAL_STATUS_REASONS[status];
  const clientStatus = reason ? 400 : status;
  const title = TITLES[clientStatus];
  if (title === undefined) return "";
  const lines = [
    "<html>",
    `<head><title>${clientStatus} ${reason ?? title}</title></head>`,
    bodyTag,
    `<center><h1>${clientStatus} ${title}</h1></center>`,
  ];
  if (reason) lines.push(`<center>${reason}</center>`);
  return [...lines, `<hr><center>${server}</center>`, "</body>", "</html>", ""].join("\r\n");
}

/** Formats a time as `2026/01/02 03:04:05`. */
export const logTime = (ms: number): string =>
  new Date(ms).toISOString().slice(0, 19).replaceAll("-", "/").replace("T", " ");

/** Formats a time as `02/Jan/2026:03:04:05 +0000`. */
export function accessTime(ms: number): string {
  const [, day, month, year, time] = new Date(ms).toUTCString().split(" ");
  return `${day}/${month}/${year}:${time} +0000`;
}

/** The beginning of a line in an access log: `10.244.1.3 - - [02/Jan/2026:03:04:05 +0000] "GET / HTTP/1.1" 200 12`. */
export function accessLine(
  { remoteAddress, method, target, version }: WebRequest,
  now: number,
  status: number,
  size: number,
): string {
  return `${remoteAddress} - - [${accessTime(now)}] "${method} ${target} HTTP/${version}" ${status} ${size}`;
}

/** The template of the HTML pages that ship with nginx. */
const pageWith = (title: string, body: string): string => `<!DOCTYPE html>
<html>
<head>
<title>${title}</title>
<style>
html { color-scheme: light dark; }
body { width: 35em; margin: 0 auto;
font-family: Tahoma, Verdana, Arial, sans-serif; }
</style>
</head>
<body>
${body}
</body>
</html>
`;

export const WELCOME_PAGE = pageWith(
  "Welcome to nginx!",
  `<h1>Welcome to nginx!</h1>
<p>If you see this page, the nginx web server is successfully installed and
working. Further configuration is required.</p>

<p>For online documentation and support please refer to
<a href="http://nginx.org/">nginx.org</a>.<br/>
Commercial support is available at
<a href="http://nginx.com/">nginx.com</a>.</p>

<p><em>Thank you for using nginx.</em></p>`,
);

export const ERROR_PAGE = pageWith(
  "Error",
  `<h1>An error occurred.</h1>
<p>Sorry, the page you are looking for is currently unavailable.<br/>
Please try again later.</p>
<p>If you are the system administrator of this resource then you should check
the error log for details.</p>
<p><em>Faithfully yours, nginx.</em></p>`,
);

/** The image's /etc/nginx/nginx.conf. */
export const DEFAULT_NGINX_CONF = `
user  nginx;
worker_processes  auto;

error_log  /var/log/nginx/error.log notice;
pid        /run/nginx.pid;


events {
    worker_connections  1024;
}


http {
    include       /etc/nginx/mime.types;
    default_type  application/octet-stream;

    log_format  main  '$remote_addr - $remote_user [$time_local] "$request" '
                      '$status $body_bytes_sent "$http_referer" '
                      '"$http_user_agent" "$http_x_forwarded_for"';

    access_log  /var/log/nginx/access.log  main;

    sendfile        on;
    #tcp_nopush     on;

    keepalive_timeout  65;

    #gzip  on;

    include /etc/nginx/conf.d/*.conf;
}
`;

/** The image's /etc/nginx/conf.d/default.conf. */
export const DEFAULT_SITE_CONF = `server {
    listen       80;
    listen  [::]:80;
    server_name  localhost;

    #access_log  /var/log/nginx/host.access.log  main;

    location / {
        root   /usr/share/nginx/html;
        index  index.html index.htm;
    }

    #error_page  404              /404.html;

    # redirect server error pages to the static page /50x.html
    #
    error_page   500 502 503 504  /50x.html;
    location = /50x.html {
        root   /usr/share/nginx/html;
    }
}
`;

const ERRNO: Readonly<Record<string, number>> = {
  ENOENT: 2,
  EIO: 5,
  EACCES: 13,
  ENOTDIR: 20,
  EISDIR: 21,
  ENOSPC: 28,
  EROFS: 30,
  ENAMETOOLONG: 36,
  ELOOP: 40,
};

export const formatErrno = (error: SystemError): string => `(${ERRNO[error.code] ?? ERRNO.EIO}: ${error.message})`;
