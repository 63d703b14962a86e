/** Generates changes to the httpd image's configuration. */
import { DEFAULT_HTTPD_CONF } from "../../simulation/images/httpd/defaults.js";
import type { SeededChoices } from "../compare/random.js";

const section = (name: string, argument: string, ...lines: string[]): string =>
  [`<${name} ${argument}>`, ...lines, `</${name}>`].join("\n");

const OPEN_FOLDER = section("Directory", "/srv", "Require all granted");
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
];
const INVALID_OR_UNSIMULATED = [
  ..."Listen 8080|Listen http|Listen 70000|Listen|DocumentRoot /none|DocumentRoot /srv /tmp|SSLEngine on".split("|"),
  ..."ServerTokens Prod|ServerNam web|LogLevel loud|ErrorLog /none/log|DirectoryIndex a.txt|ServerName".split("|"),
  ..."<VirtualHost *:8080>|</Directory>|Require all granted|LoadModule none_module modules/mod_none.so".split("|"),
  section("VirtualHost", "*:8080", "Listen 8082"),
  section("IfModule", "none_module", "DocumentRoot /srv"),
];

export function generateHttpdConfig(random: SeededChoices): string {
  const removed = random.maybe(15, random.pick(["Listen", "LoadModule mpm", "LoadModule dir", "LoadModule auto"]));
  const base = DEFAULT_HTTPD_CONF.replace("Listen 80", "Listen 8080").split("\n");
  return [
    ...base.filter((line) => !removed || !line.startsWith(removed)),
    ...new Set(random.list(0, 3, () => random.pick(VALID))),
    random.maybe(removed ? 0 : 40, `${random.pick(INVALID_OR_UNSIMULATED)}\n`),
  ].join(random.chance(10) ? "\r\n" : "\n");
}
