export const SERVER_ROOT = "/usr/local/apache2";
export const CONFIG_FILE = `${SERVER_ROOT}/conf/httpd.conf`;

/** The modules that the image's configuration loads. */
const LOADED_MODULES =
  `mpm_event authn_file authn_core authz_host authz_groupfile authz_user authz_core access_compat auth_basic reqtimeout \
filter mime log_config env headers setenvif version unixd status autoindex dir alias`.split(" ");
/** The modules whose lines scripts can uncomment. */
const OTHER_MODULES =
  `mpm_prefork mpm_worker actions allowmethods asis auth_digest auth_form authn_anon authn_dbd authn_dbm authn_socache \
authnz_fcgi authnz_ldap authz_dbd authz_dbm authz_owner brotli buffer cache cache_disk cache_socache cgi cgid \
charset_lite dav dav_fs dav_lock dbd deflate dumpio expires ext_filter file_cache http2 include info \
lbmethod_bybusyness lbmethod_byrequests lbmethod_bytraffic lbmethod_heartbeat ldap log_debug log_forensic logio lua \
macro md mime_magic negotiation proxy proxy_ajp proxy_balancer proxy_connect proxy_express proxy_fcgi proxy_ftp \
proxy_hcheck proxy_html proxy_http proxy_http2 proxy_scgi proxy_uwsgi proxy_wstunnel ratelimit remoteip request rewrite \
sed session session_cookie session_crypto session_dbd slotmem_plain slotmem_shm socache_dbm socache_memcache \
socache_redis socache_shmcb speling ssl substitute suexec unique_id userdir usertrack vhost_alias watchdog xml2enc`.split(
    " ",
  );

export const isImageModule = (name: string): boolean => LOADED_MODULES.includes(name) || OTHER_MODULES.includes(name);

const loadModule = (name: string): string => `LoadModule ${name}_module modules/mod_${name}.so`;

/** The directives that mockube applies, and the lines that scripts commonly change. */
export const DEFAULT_HTTPD_CONF = `ServerRoot "${SERVER_ROOT}"
Listen 80
${LOADED_MODULES.map(loadModule).join("\n")}
${OTHER_MODULES.map((name) => `#${loadModule(name)}`).join("\n")}
User www-data
Group www-data
<Directory />
    AllowOverride none
    Require all denied
</Directory>
DocumentRoot "${SERVER_ROOT}/htdocs"
<Directory "${SERVER_ROOT}/htdocs">
    Options Indexes FollowSymLinks
    AllowOverride None
    Require all granted
</Directory>
<IfModule dir_module>
    DirectoryIndex index.html
</IfModule>
<Files ".ht*">
    Require all denied
</Files>
ErrorLog /proc/self/fd/2
TypesConfig conf/mime.types
#Include conf/extra/httpd-info.conf
#Include conf/extra/httpd-vhosts.conf
#Include conf/extra/httpd-ssl.conf
`;
