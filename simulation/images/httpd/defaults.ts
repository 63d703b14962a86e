export const SERVER_ROOT = "/usr/local/apache2";
export const CONFIG_FILE = `${SERVER_ROOT}/conf/httpd.conf`;

/** The modules whose work the simulated server always does. */
export const BASIC_MODULES = ["authz_core", "mime", "log_config", "unixd", "autoindex", "dir"];

const loadModule = (name: string): string => `LoadModule ${name}_module modules/mod_${name}.so`;

/** The directives that mockube applies, and the lines that scripts commonly uncomment. */
export const DEFAULT_HTTPD_CONF = `ServerRoot "${SERVER_ROOT}"
Listen 80
${loadModule("mpm_event")}
${["mpm_prefork", "mpm_worker", "ssl"].map((name) => `#${loadModule(name)}`).join("\n")}
${BASIC_MODULES.map(loadModule).join("\n")}
<Directory />
    Require all denied
</Directory>
DocumentRoot "${SERVER_ROOT}/htdocs"
<Directory "${SERVER_ROOT}/htdocs">
    Options Indexes FollowSymLinks
    Require all granted
</Directory>
ErrorLog /proc/self/fd/2
TypesConfig conf/mime.types
#Include conf/extra/httpd-info.conf
#Include conf/extra/httpd-vhosts.conf
#Include conf/extra/httpd-ssl.conf
`;
