# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts and mysql-family.sh assign the settings.
# MariaDB's own part of the entry point, after mysql-family.sh.

mockube_temporary_options+=(--loose-wsrep-on=OFF --skip-slave-start --expire-logs-days=0)

docker_exec_client() { mockube::run_client ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"; }

docker_sql_escape_string_literal() {
  printf %s "$1" | sed -z -e "s/['\\\\]/\\\\&/g" -e 's/\n/\\n/g'
  echo
}

mockube::choose_defaults() { :; }

# Init scripts find each setting under both of its names, and MariaDB's name takes precedence.
mockube::export_variables() {
  local name own old
  for name in ROOT_HOST DATABASE USER PASSWORD ROOT_PASSWORD ALLOW_EMPTY_ROOT_PASSWORD RANDOM_ROOT_PASSWORD INITDB_SKIP_TZINFO; do
    own=MARIADB_$name
    old=MYSQL_${name/EMPTY_ROOT/EMPTY}
    export "$own=${!own:-${!old}}"
    export "$old=${!own}"
  done
  export {MARIADB,MYSQL}_ROOT_HOST="${MARIADB_ROOT_HOST:-%}"
  export MARIADB_USER_HOST=${MARIADB_USER_HOST:-%}
  export MARIADB_MASTER_PORT=${MARIADB_MASTER_PORT:-3306}
  export MARIADB_{PASSWORD_HASH,ROOT_PASSWORD_HASH,REPLICATION_USER,REPLICATION_PASSWORD,REPLICATION_PASSWORD_HASH,MASTER_HOST}+=
}

mockube::check_variables() {
  local root_options=$MARIADB_ROOT_PASSWORD$MARIADB_ALLOW_EMPTY_ROOT_PASSWORD$MARIADB_RANDOM_ROOT_PASSWORD
  [ -n "$root_options$MARIADB_ROOT_PASSWORD_HASH" ] ||
    mysql_error 'Database is uninitialized and password option is not specified. Set MARIADB_ROOT_PASSWORD or MARIADB_RANDOM_ROOT_PASSWORD'
  [[ -z $root_options || -z $MARIADB_ROOT_PASSWORD_HASH ]] ||
    mysql_error 'Cannot specify MARIADB_ROOT_PASSWORD_HASH and another MARIADB_ROOT_PASSWORD* option.'
  [[ -z $MARIADB_PASSWORD || -z $MARIADB_PASSWORD_HASH ]] ||
    mysql_error 'Cannot specify MARIADB_PASSWORD_HASH and MARIADB_PASSWORD option.'
  if [ -n "$MARIADB_MASTER_HOST" ]; then
    [[ -n $MARIADB_REPLICATION_USER && -n $MARIADB_REPLICATION_PASSWORD ]] ||
      mysql_error 'A replica needs MARIADB_REPLICATION_USER and MARIADB_REPLICATION_PASSWORD'
  elif [[ -n $MARIADB_REPLICATION_USER && -z $MARIADB_REPLICATION_PASSWORD$MARIADB_REPLICATION_PASSWORD_HASH ]]; then
    mysql_error 'MARIADB_REPLICATION_PASSWORD or MARIADB_REPLICATION_PASSWORD_HASH not found to create replication user for master'
  fi
}

mockube::refuse_backups() {
  local file
  for file in "${mockube_init_scripts[@]}"; do
    case $file in
      *.tar.gz | *.tar.xz | *.tar.zst) mockube::fail "restoring the backup $file is not supported for this machine's MariaDB: load a dump, or use the real image" ;;
    esac
  done
}

mockube::create_system_tables() {
  local argument output arguments=()
  # mariadb-install-db would split an argument at its spaces.
  for argument in "$@" "${mockube_extra_arguments[@]}"; do
    [[ $argument == *[[:space:]]* ]] || arguments+=("$argument")
  done
  # On success, it only advises on passwords, which are set next.
  output=$(mariadb-install-db --basedir="${mockube_server%/*/*}" --datadir="$mockube_data_folder" --rpm --skip-test-db \
    --auth-root-authentication-method=normal "${arguments[@]}" --skip-log-bin --default-time-zone=SYSTEM \
    --enforce-storage-engine= --old-mode=UTF8_IS_UTF8MB3) || mockube::fail "$output"
}

# mockube::print_user ACCOUNT PASSWORD HASH
mockube::print_user() {
  if [ -n "$3" ]; then
    echo "CREATE USER $1 IDENTIFIED BY PASSWORD $(mockube::quote_text "$3");"
  else
    echo "CREATE USER $1 IDENTIFIED BY $(mockube::quote_text "$2");"
  fi
}

mockube::print_root_accounts() {
  local account
  echo "DROP USER IF EXISTS root@'127.0.0.1', root@'::1', $(mockube::quote_account root "$(uname -n)");"
  echo "SET PASSWORD FOR root@localhost = PASSWORD($(mockube::quote_text "$MARIADB_ROOT_PASSWORD"));"
  [ "$MARIADB_ROOT_HOST" != localhost ] || return 0
  account=$(mockube::quote_account root "$MARIADB_ROOT_HOST")
  mockube::print_user "$account" "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_HASH"
  echo "GRANT ALL ON *.* TO $account WITH GRANT OPTION;"
  echo "GRANT PROXY ON ''@'%' TO $account WITH GRANT OPTION;"
}

mockube::print_socket_account() {
  [ -n "$MARIADB_MYSQL_LOCALHOST_USER" ] || return 0
  echo 'CREATE USER mysql@localhost IDENTIFIED VIA unix_socket;'
  echo "GRANT ${MARIADB_MYSQL_LOCALHOST_GRANTS:-USAGE} ON *.* TO mysql@localhost;"
}

mockube::print_replication() {
  local account
  if [ -n "$MARIADB_MASTER_HOST" ]; then
    echo "CHANGE MASTER TO MASTER_HOST = $(mockube::quote_text "$MARIADB_MASTER_HOST"), MASTER_PORT = $MARIADB_MASTER_PORT,"
    echo "MASTER_USER = $(mockube::quote_text "$MARIADB_REPLICATION_USER"),"
    echo "MASTER_PASSWORD = $(mockube::quote_text "$MARIADB_REPLICATION_PASSWORD"), MASTER_CONNECT_RETRY = 10;"
  elif [ -n "$MARIADB_REPLICATION_USER" ]; then
    account=$(mockube::quote_account "$MARIADB_REPLICATION_USER" %)
    mockube::print_user "$account" "$MARIADB_REPLICATION_PASSWORD" "$MARIADB_REPLICATION_PASSWORD_HASH"
    echo "GRANT REPLICATION REPLICA ON *.* TO $account;"
  fi
}

# Replicas get the database and its users from the binary log, but not the system's accounts.
mockube::print_setup() {
  local account=
  if [[ -n $MARIADB_USER && -n $MARIADB_PASSWORD$MARIADB_PASSWORD_HASH ]]; then
    account=$(mockube::quote_account "$MARIADB_USER" "$MARIADB_USER_HOST")
  fi
  mockube::print_sql_mode
  mockube::print_database
  [ -z "$account" ] || mockube::print_user "$account" "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_HASH"
  mockube::print_replication
  [ -z "$account" ] || mockube::print_database_grant "$account"
  echo 'SET SESSION sql_log_bin = 0;'
  mockube::print_socket_account
  mockube::print_root_accounts
}

# mockube::print_health_accounts PASSWORD
mockube::print_health_accounts() {
  local account
  echo 'SET SESSION sql_log_bin = 0;'
  for account in healthcheck@{localhost,"'127.0.0.1'","'::1'"}; do
    echo "CREATE USER IF NOT EXISTS $account IDENTIFIED BY '$1';"
    echo "ALTER USER $account IDENTIFIED BY '$1';"
    echo "GRANT ${MARIADB_HEALTHCHECK_GRANTS:-USAGE} ON *.* TO $account;"
  done
}

# mockube::create_health_accounts CLIENT_ARGUMENT…: the file with their login comes last, because it marks them as created
mockube::create_health_accounts() {
  local password
  # The end satisfies plugins that validate passwords.
  password=$(mockube::random_password)-aZ9
  mockube::print_health_accounts "$password" | mockube::run_without_password "$@"
  (
    umask 077
    printf '%s\n' '[mariadb-client]' user=healthcheck "password=$password" "socket=$SOCKET" "port=$PORT" >"$DATADIR/$mockube_health_login"
  )
}

# Data from mockube 2.1.0 and earlier has no such accounts, and healthcheck.sh would fail on it for ever. Accounts that
# exist get a new password only if the container asks for an upgrade, as in the image.
mockube::add_missing_health_accounts() {
  local count
  [[ ! -e $DATADIR/$mockube_health_login && ! -e $DATADIR/$mockube_unfinished_mark ]] || return 0
  docker_temp_server_start mariadbd "$@" --skip-grant-tables
  count=$(mockube::run_without_password --skip-column-names --execute "SELECT count(*) FROM user WHERE user = 'healthcheck'")
  if [[ $count == 0 || ${MARIADB_AUTO_UPGRADE:-0} != 0 ]]; then
    mysql_note 'Creating healthcheck users'
    mockube::create_health_accounts --init-command='FLUSH LOCAL PRIVILEGES'
  fi
  docker_temp_server_stop
}

# The init scripts could not log in with a hash, so it is set after them.
mockube::set_root_hash() {
  [ -n "$MARIADB_ROOT_PASSWORD_HASH" ] || return 0
  mockube::run_without_password --execute "SET sql_log_bin = 0; SET PASSWORD FOR root@localhost = $(mockube::quote_text "$MARIADB_ROOT_PASSWORD_HASH")"
}

mockube::set_up() {
  PORT=$(mockube::find_option port <<<"$mockube_options")
  mockube::export_variables
  mkdir -p "$DATADIR"
  if [ -d "$DATADIR/mysql" ]; then
    mockube::report_unfinished_setup "$mockube_data_folder"
    mockube::add_missing_health_accounts "$@"
    return
  fi
  mockube::refuse_backups
  mockube::check_variables
  mockube::begin_first_start
  mockube::create_system_tables "$@"
  docker_temp_server_start mariadbd "$@"
  mockube::load_time_zones mariadb-tzinfo-to-sql --skip-write-binlog
  if [ -n "$MARIADB_RANDOM_ROOT_PASSWORD" ]; then
    MARIADB_ROOT_PASSWORD=$(mockube::random_password)
    MYSQL_ROOT_PASSWORD=$MARIADB_ROOT_PASSWORD
    mysql_note "GENERATED ROOT PASSWORD: $MYSQL_ROOT_PASSWORD"
  fi
  mockube::create_health_accounts
  mockube::print_setup | mockube::run_without_password --binary-mode
  docker_process_init_files "${mockube_init_scripts[@]}"
  mockube::set_root_hash
  mockube::end_first_start
}
