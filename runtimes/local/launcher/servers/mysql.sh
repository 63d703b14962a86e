# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Sources of the variables and their defaults: the pages of the mysql and mariadb images on Docker Hub.

client=mysql
[ "$product" = MySQL ] || client=mariadb

check_data() {
  local name value log creator=
  # The server knows best what its option files and arguments add up to. The folder keeps it away from the real data.
  while read -r name value; do
    case $name in datadir) data_folder=${value%/} ;; socket) socket=$value ;; esac
  done < <("$server" "$@" --verbose --help --log-bin-index="$own_folder/unused" 2>/dev/null)
  # The server reports its invalid options when it starts.
  [ -n "$data_folder" ] || exec "$server" "$@"
  [ ! -e "$data_folder/$seed_file" ] || refuse_simulated_data "$data_folder"
  [ -d "$data_folder/mysql" ] || return 0

  # The header of InnoDB's redo log names the release that created it.
  for log in "$data_folder"/{'#innodb_redo/#ib_redo'*[0-9],ib_logfile0}; do
    [ ! -f "$log" ] || creator=$(head -c 64 "$log" | grep -aoE '(MySQL|MariaDB) [0-9]+\.[0-9]+') || true
    [ "$creator" != "$product $series" ] || return 0
  done
  refuse_data "$data_folder" "${creator:-an unknown release}"
}

# setting VARIABLE NAME…: assigns the first of the image's variables that is set, without its prefix
setting() {
  local name full
  printf -v "$1" ''
  for name in "${@:2}"; do
    for full in "${product^^}_$name" "MYSQL_$name"; do
      [ -z "${!full}" ] || { printf -v "$1" %s "${!full}" && return; }
    done
  done
}

run_client() { "$client" --no-defaults --protocol=socket --socket="$socket" --user=root "$@"; }
is_ready() { MYSQL_PWD='' run_client --execute 'SELECT 1'; }
docker_process_sql() { MYSQL_PWD=$root_password run_client --comments ${database:+"--database=$database"} "$@"; }

# These need the SQL mode NO_BACKSLASH_ESCAPES.
quote_text() { printf "'%s'" "${1//\'/\'\'}"; }
quote_name() { printf %s "\`${1//\`/\`\`}\`"; }

# identified_by PASSWORD HASH
identified_by() {
  if [ -n "$2" ]; then echo "IDENTIFIED BY PASSWORD $(quote_text "$2")"; else echo "IDENTIFIED BY $(quote_text "$1")"; fi
}

print_accounts() {
  local account
  echo "SET SESSION sql_log_bin = 0, sql_mode = 'NO_BACKSLASH_ESCAPES';"
  if [ "${root_host:=%}" != localhost ]; then
    account="root@$(quote_text "$root_host")"
    echo "CREATE USER IF NOT EXISTS $account; ALTER USER $account $(identified_by "$root_password" "$root_hash");"
    echo "GRANT ALL ON *.* TO $account WITH GRANT OPTION;"
  fi
  # The init scripts could not log in with a hash, so it is set after them.
  echo "ALTER USER root@localhost $(identified_by "$root_password");"
  [ "$product" = MySQL ] || echo "DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@$(quote_text "$HOSTNAME");"
  [ -z "$database" ] || echo "CREATE DATABASE IF NOT EXISTS $(quote_name "$database");"
  [ -n "$user" ] && [ -n "$password$password_hash" ] || return 0
  echo "CREATE USER $(quote_text "$user")@'%' $(identified_by "$password" "$password_hash");"
  # In a grant, an underscore matches any character.
  [ -z "$database" ] || echo "GRANT ALL ON $(quote_name "${database//_/\\_}").* TO $(quote_text "$user")@'%';"
}

read_settings() {
  local name
  setting root_password ROOT_PASSWORD
  setting root_host ROOT_HOST
  setting allows_empty ALLOW_EMPTY_PASSWORD
  setting is_random RANDOM_ROOT_PASSWORD
  setting database DATABASE
  setting user USER
  setting password PASSWORD
  setting skips_time_zones INITDB_SKIP_TZINFO
  root_hash='' password_hash=''
  if [ "$product" = MariaDB ]; then
    setting allows_empty ALLOW_EMPTY_ROOT_PASSWORD ALLOW_EMPTY_PASSWORD
    root_hash=$MARIADB_ROOT_PASSWORD_HASH password_hash=$MARIADB_PASSWORD_HASH
    for name in "${!MARIADB_MASTER_@}" "${!MARIADB_REPLICATION_@}" "${!MARIADB_MYSQL_LOCALHOST_@}"; do
      [ -z "${!name}" ] || fail "$name is not supported by mockube's entry point for this machine's MariaDB: use the real image"
    done
  fi
  [ -n "$root_password$root_hash$allows_empty$is_random" ] ||
    fail "Database is uninitialized and password option is not specified. Set ${product^^}_ROOT_PASSWORD or ${product^^}_RANDOM_ROOT_PASSWORD"
  [ "$product/$user" != MySQL/root ] || fail 'MYSQL_USER="root": that variable is for a regular user. Use MYSQL_ROOT_PASSWORD for root'
}

create_system_tables() {
  if [ "$product" = MySQL ]; then
    "$server" "$@" --initialize-insecure --default-time-zone=SYSTEM
  else
    # On success, it only advises on passwords, which are set next.
    local output
    output=$(mariadb-install-db --basedir="${server%/*/*}" --datadir="$data_folder" --rpm --skip-test-db \
      --auth-root-authentication-method=normal "$@" --skip-log-bin --default-time-zone=SYSTEM) || fail "$output"
  fi
}

load_time_zones() {
  local tool
  [ -z "$skips_time_zones" ] && [ -d /usr/share/zoneinfo ] || return 0
  tool=$(command -v mariadb-tzinfo-to-sql || true)
  [ "$product" = MariaDB ] || tool=$(command -v mysql_tzinfo_to_sql || true)
  [ -n "$tool" ] || { echo "mockube: this machine has no tool that loads the named time zones" >&2 && return; }
  { echo 'SET SESSION sql_log_bin = 0;' && "$tool" /usr/share/zoneinfo 2>/dev/null; } | MYSQL_PWD='' run_client --database=mysql
}

set_up() {
  mkdir -p "$data_folder" "${socket%/*}"
  if [ -d "$data_folder/mysql" ]; then
    report_unfinished_setup "$data_folder"
    return
  fi
  read_settings
  command -v "$client" >/dev/null || fail "this machine has no $client to set up the database. Install $packages"
  : >"$data_folder/$unfinished_mark"
  create_system_tables "$@"
  start_temporary_server "$@" --skip-networking --default-time-zone=SYSTEM --read-only=0 --loose-super-read-only=0
  load_time_zones
  if [ -n "$is_random" ]; then
    root_password=$(head -c 24 /dev/urandom | base64)
    export "${product^^}_ROOT_PASSWORD=$root_password"
    echo "GENERATED ROOT PASSWORD: $root_password"
  fi
  print_accounts | MYSQL_PWD='' run_client --binary-mode
  run_init_scripts
  local alter='SET SESSION sql_log_bin = 0; ALTER USER'
  [ -z "$root_hash" ] || docker_process_sql --execute "$alter root@localhost $(identified_by '' "$root_hash")"
  [[ $product == MariaDB || -z $MYSQL_ONETIME_PASSWORD ]] || docker_process_sql --execute "$alter root@'%' PASSWORD EXPIRE"
  stop_temporary_server TERM
  rm -f "$data_folder/$unfinished_mark"
}
