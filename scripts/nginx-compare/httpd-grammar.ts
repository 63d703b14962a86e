/** Generates changes to the httpd image's configuration. */
import { DEFAULT_HTTPD_CONF } from "../../simulation/servers/httpd/defaults.js";
import type { SeededChoices } from "../compare/random.js";

const section = (name: string, argument: string, ...lines: string[]): string =>
  [`<${name} ${argument}>`, ...lines, `</${name}>`].join("\n");

const OPEN_FOLDER = section("Directory", "/srv", "Require all granted");
const LOGIN = ["AuthType Basic", 'AuthName "a realm"', "AuthUserFile /srv/users"];
const VALID = [
  "DocumentRoot /srv",
  `documentroot '/srv/'\n${OPEN_FOLDER}`,
  "DocumentRoot \\\n  htdocs/docs",
  "Listen 8081",
  "ServerName web.test",
  "ServerAdmin ann@web.test",
  OPEN_FOLDER,
  section("Directory", "/srv/files/", "Options Indexes FollowSymLinks"),
  section("Directory", "/usr/local/apache2/htdocs/docs", "Require all denied"),
  section("Directory", "/usr/local/apache2/htdocs", "Options -Indexes"),
  section("VirtualHost", "*:8080", "ServerName else", "DocumentRoot /srv/docs", OPEN_FOLDER),
  section("VirtualHost", "*:8081", "DocumentRoot /none"),
  section("IfModule", "mod_dir.c", "DocumentRoot htdocs/files"),
  section("IfModule", "none_module", "DocumentRoot /srv"),
  section("VirtualHost", "*:8080", "ServerName a.web.test", "ServerAlias *.other", "Redirect /docs /files"),
  ..."DirectoryIndex none a.txt|Redirect permanent /api http://else/v2|Redirect 307 /docs/ /?a=b".split("|"),
  `Alias /api /srv/docs\nAlias /none/ /srv/files/\n${OPEN_FOLDER}`,
  section("Location", "/docs", ...LOGIN, "Require valid-user"),
  section("Location", "/", ...LOGIN, "Require user bob cy", "Require ip 192.0.2.0/24"),
  section("Location", "/files/", "Require local"),
  section("Location", "/a.*", "Require ip 10.0.0.1"),
  section("LocationMatch", "^/(api|none)", "Require all denied"),
  section("Files", "index.html", "Require all denied"),
  section("FilesMatch", "\\.txt$", ...LOGIN, "Require valid-user"),
  section("DirectoryMatch", "/old", "Require all denied"),
  section("Directory", "/usr/*/apache2/htdocs/files", "Options None", section("Files", "c*", "Require all denied")),
  section("Directory", "/usr/local/apache2/htdocs", "Order allow,deny", "Allow from all"),
];
const INVALID_OR_UNSIMULATED = [
  ..."Listen 8080|Listen http|Listen 70000|Listen|DocumentRoot /none|DocumentRoot /srv /tmp|SSLEngine on".split("|"),
  ..."ServerTokens Prod|ServerNam web|LogLevel loud|ErrorLog /none/log|ServerName".split("|"),
  ..."<VirtualHost *:8080>|</Directory>|Require all granted|LoadModule none_module modules/mod_none.so".split("|"),
  section("VirtualHost", "*:8080", "Listen 8082"),
  ..."RewriteEngine On|ErrorDocument 404 /a.txt|ScriptAlias /api /srv|RedirectMatch 301 txt$ /|Timeout 5".split("|"),
  "LoadModule rewrite_module modules/mod_rewrite.so\nRewriteEngine On\nRewriteRule ^/docs /a.txt",
  section("Directory", "/usr/local/apache2/htdocs", "AllowOverride All"),
  section("Location", "/docs", section("LimitExcept", "POST", "Require all denied")),
  section("Location", "/files", "Deny from all"),
];

export function generateHttpdConfig(random: SeededChoices): string {
  const removed = random.maybe(15, random.pick(["Listen", "LoadModule mpm", "LoadModule dir", "LoadModule auto"]));
  const base = DEFAULT_HTTPD_CONF.replace("Listen 80", "Listen 8080").split("\n");
  return [
    ...base.filter((line) => !removed || !line.startsWith(removed)),
    ...new Set(random.list(0, 5, () => random.pick(VALID))),
    random.maybe(removed ? 0 : 40, `${random.pick(INVALID_OR_UNSIMULATED)}\n`),
  ].join(random.chance(10) ? "\r\n" : "\n");
}
