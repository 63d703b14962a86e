# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Sources of the variables and their defaults: the pages of the mysql and mariadb images on Docker Hub.

mockube_client=mysql
[ "$mockube_product" = MySQL ] || mockube_client=mariadb

mockube::check_data() {
  local name value log creator=
  # The server knows best what its option files and arguments add up to. The folder keeps it away from the real data.
  while read -r name value; do
    case $name in datadir) mockube_data_folder=${value%/} ;; socket) mockube_socket=$value ;; esac
  done < <("$mockube_server" "$@" --verbose --help --log-bin-index="$mockube_own_folder/unused" 2>/dev/null)
  # The server reports its invalid options when it starts.
  [ -n "$mockube_data_folder" ] || exec "$mockube_server" "$@"
  [ ! -e "$mockube_data_folder/$mockube_seed_file" ] || mockube::refuse_simulated_data "$mockube_data_folder"
  [ -d "$mockube_data_folder/mysql" ] || return 0

  # The header of InnoDB's redo log names the release that created it.
  for log in "$mockube_data_folder"/{'#innodb_redo/#ib_redo'*[0-9],ib_logfile0}; do
    [ ! -f "$log" ] || creator=$(head -c 64 "$log" | grep -aoE '(MySQL|MariaDB) [0-9]+\.[0-9]+') || true
    [ "$creator" != "$mockube_product $mockube_series" ] || return 0
  done
  mockube::refuse_data "$mockube_data_folder" "${creator:-an unknown release}"
}

# mockube::setting VARIABLE NAME…: assigns the first of the image's variables that is set, without its prefix
mockube::setting() {
  local name full
  printf -v "$1" ''
  for name in "${@:2}"; do
    for full in "${mockube_product^^}_$name" "MYSQL_$name"; do
      [ -z "${!full}" ] || { printf -v "$1" %s "${!full}" && return; }
    done
  done
}

mockube::run_client() { "$mockube_client" --no-defaults --protocol=socket --socket="$mockube_socket" --user=root "$@"; }
mockube::is_ready() { MYSQL_PWD='' mockube::run_client --execute 'SELECT 1'; }
docker_process_sql() { MYSQL_PWD=$mockube_root_password mockube::run_client --comments ${mockube_database:+"--database=$mockube_database"} "$@"; }

# These need the SQL mode NO_BACKSLASH_ESCAPES.
mockube::quote_text() { printf "'%s'" "${1//\'/\'\'}"; }
mockube::quote_name() { printf %s "\`${1//\`/\`\`}\`"; }

# mockube::identified_by PASSWORD HASH
mockube::identified_by() {
  if [ -n "$2" ]; then echo "IDENTIFIED BY PASSWORD $(mockube::quote_text "$2")"; else echo "IDENTIFIED BY $(mockube::quote_text "$1")"; fi
}

mockube::print_accounts() {
  local account
  echo "SET SESSION sql_log_bin = 0, sql_mode = 'NO_BACKSLASH_ESCAPES';"
  if [ "${mockube_root_host:=%}" != localhost ]; then
    account="root@$(mockube::quote_text "$mockube_root_host")"
    echo "CREATE USER IF NOT EXISTS $account; ALTER USER $account $(mockube::identified_by "$mockube_root_password" "$mockube_root_hash");"
    echo "GRANT ALL ON *.* TO $account WITH GRANT OPTION;"
  fi
  # The init scripts could not log in with a hash, so it is set after them.
  echo "ALTER USER root@localhost $(mockube::identified_by "$mockube_root_password");"
  [ "$mockube_product" = MySQL ] || echo "DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@$(mockube::quote_text "$HOSTNAME");"
  [ -z "$mockube_database" ] || echo "CREATE DATABASE IF NOT EXISTS $(mockube::quote_name "$mockube_database");"
  [ -n "$mockube_user" ] && [ -n "$mockube_password$mockube_password_hash" ] || return 0
  echo "CREATE USER $(mockube::quote_text "$mockube_user")@'%' $(mockube::identified_by "$mockube_password" "$mockube_password_hash");"
  # In a grant, an underscore matches any character.
  [ -z "$mockube_database" ] || echo "GRANT ALL ON $(mockube::quote_name "${mockube_database//_/\\_}").* TO $(mockube::quote_text "$mockube_user")@'%';"
}

mockube::read_settings() {
  local name
  mockube::setting mockube_root_password ROOT_PASSWORD
  mockube::setting mockube_root_host ROOT_HOST
  mockube::setting mockube_allows_empty ALLOW_EMPTY_PASSWORD
  mockube::setting mockube_is_random RANDOM_ROOT_PASSWORD
  mockube::setting mockube_database DATABASE
  mockube::setting mockube_user USER
  mockube::setting mockube_password PASSWORD
  mockube::setting mockube_skips_time_zones INITDB_SKIP_TZINFO
  mockube_root_hash='' mockube_password_hash=''
  if [ "$mockube_product" = MariaDB ]; then
    mockube::setting mockube_allows_empty ALLOW_EMPTY_ROOT_PASSWORD ALLOW_EMPTY_PASSWORD
    mockube_root_hash=$MARIADB_ROOT_PASSWORD_HASH mockube_password_hash=$MARIADB_PASSWORD_HASH
    for name in "${!MARIADB_MASTER_@}" "${!MARIADB_REPLICATION_@}" "${!MARIADB_MYSQL_LOCALHOST_@}"; do
      [ -z "${!name}" ] || mockube::fail "$name is not supported by mockube's entry point for this machine's MariaDB: use the real image"
    done
  fi
  [ -n "$mockube_root_password$mockube_root_hash$mockube_allows_empty$mockube_is_random" ] ||
    mockube::fail "Database is uninitialized and password option is not specified. Set ${mockube_product^^}_ROOT_PASSWORD or ${mockube_product^^}_RANDOM_ROOT_PASSWORD"
  [ "$mockube_product/$mockube_user" != MySQL/root ] || mockube::fail 'MYSQL_USER="root": that variable is for a regular user. Use MYSQL_ROOT_PASSWORD for root'
}

mockube::create_system_tables() {
  if [ "$mockube_product" = MySQL ]; then
    "$mockube_server" "$@" --initialize-insecure --default-time-zone=SYSTEM
  else
    # On success, it only advises on passwords, which are set next.
    local output
    output=$(mariadb-install-db --basedir="${mockube_server%/*/*}" --datadir="$mockube_data_folder" --rpm --skip-test-db \
      --auth-root-authentication-method=normal "$@" --skip-log-bin --default-time-zone=SYSTEM) || mockube::fail "$output"
  fi
}

mockube::load_time_zones() {
  local tool
  [ -z "$mockube_skips_time_zones" ] && [ -d /usr/share/zoneinfo ] || return 0
  tool=$(command -v mariadb-tzinfo-to-sql || true)
  [ "$mockube_product" = MariaDB ] || tool=$(command -v mysql_tzinfo_to_sql || true)
  [ -n "$tool" ] || { echo "mockube: this machine has no tool that loads the named time zones" >&2 && return; }
  { echo 'SET SESSION sql_log_bin = 0;' && "$tool" /usr/share/zoneinfo 2>/dev/null; } | MYSQL_PWD='' mockube::run_client --database=mysql
}

mockube::set_up() {
  mkdir -p "$mockube_data_folder" "${mockube_socket%/*}"
  if [ -d "$mockube_data_folder/mysql" ]; then
    mockube::report_unfinished_setup "$mockube_data_folder"
    return
  fi
  mockube::read_settings
  command -v "$mockube_client" >/dev/null || mockube::fail "this machine has no $mockube_client to set up the database. Install $mockube_packages"
  : >"$mockube_data_folder/$mockube_unfinished_mark"
  mockube::create_system_tables "$@"
  mockube::start_temporary_server "$@" --skip-networking --default-time-zone=SYSTEM --read-only=0 --loose-super-read-only=0
  mockube::load_time_zones
  if [ -n "$mockube_is_random" ]; then
    mockube_root_password=$(head -c 24 /dev/urandom | base64)
    export "${mockube_product^^}_ROOT_PASSWORD=$mockube_root_password"
    echo "GENERATED ROOT PASSWORD: $mockube_root_password"
  fi
  mockube::print_accounts | MYSQL_PWD='' mockube::run_client --binary-mode
  mockube::run_init_scripts
  local alter='SET SESSION sql_log_bin = 0; ALTER USER'
  [ -z "$mockube_root_hash" ] || docker_process_sql --execute "$alter root@localhost $(mockube::identified_by '' "$mockube_root_hash")"
  [[ $mockube_product == MariaDB || -z $MYSQL_ONETIME_PASSWORD ]] || docker_process_sql --execute "$alter root@'%' PASSWORD EXPIRE"
  mockube::stop_temporary_server TERM
  rm -f "$mockube_data_folder/$mockube_unfinished_mark"
}
