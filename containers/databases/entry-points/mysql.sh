# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts and mysql-family.sh assign the settings.
# MySQL's own part of the entry point, after mysql-family.sh.

mockube_client_options+=(--comments)

# Only MySQL's image also knows bzip2.
mockube::load_file() {
  local mockube_reader
  case $1 in
    *.sql) mockube_reader=(cat) ;;
    *.sql.bz2) mockube_reader=(bzip2 -dc) ;;
    *.sql.gz) mockube_reader=(gzip -dc) ;;
    *.sql.xz) mockube_reader=(xz -dc) ;;
    *.sql.zst) mockube_reader=(zstd -dc) ;;
    *) mockube::announce ignoring "$1" && return ;;
  esac
  mockube::announce running "$1"
  "${mockube_reader[@]}" "$1" | docker_process_sql
}

# The image's settings are in /etc/my.cnf, which a container replaces to drop them. Here, /etc/mysql/my.cnf includes
# them instead, so a container that replaces either file needs a correction.
mockube::choose_defaults() {
  # Naming the character set selects its own collation. conda-forge builds the server with another.
  mockube_defaults+=(secure-file-priv=/var/lib/mysql-files character-set-server=utf8mb4)
  case ${1-} in --no-defaults | --defaults-file=*) return ;; esac
  # The machine's own file is hidden behind an empty one.
  if [ -s /etc/my.cnf ]; then
    rm -f "$mockube_image_config" || mockube::fail "/etc/my.cnf on a read-only root file system is not supported for this machine's MySQL: mount the file in /etc/mysql/conf.d"
    return
  fi
  # shellcheck disable=SC2206 # The options have no spaces.
  mockube_defaults+=($mockube_image_options)
  [ -d /etc/mysql/conf.d ] || mysql_error "mysqld: Can't read dir of '/etc/mysql/conf.d/', which the image's /etc/my.cnf includes. Mount option files there, not over /etc/mysql"
  compgen -G '/etc/mysql/conf.d/*.cnf' >/dev/null || return 0
  grep -qsE "^\s*!includedir\s+(/etc/mysql/conf\.d|${mockube_image_config%/*})" /etc/mysql/my.cnf ||
    mockube::fail "replacing /etc/mysql/my.cnf while /etc/mysql/conf.d has option files is not supported for this machine's MySQL: begin that file with \"!includedir /etc/mysql/conf.d/\""
}

mockube::check_variables() {
  local name
  [ -n "$MYSQL_ROOT_PASSWORD$MYSQL_ALLOW_EMPTY_PASSWORD$MYSQL_RANDOM_ROOT_PASSWORD" ] ||
    mysql_error 'Database is uninitialized and password option is not specified. Set MYSQL_ROOT_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD'
  [ "$MYSQL_USER" != root ] || mysql_error 'MYSQL_USER="root": that variable is for a regular user. Use MYSQL_ROOT_PASSWORD for root'
  [[ -n $MYSQL_RANDOM_ROOT_PASSWORD || $MYSQL_ROOT_PASSWORD != *$'\n' ]] ||
    mysql_error "MYSQL_ROOT_PASSWORD ends in a newline, with which the image's entry point cannot log in"
  [[ -z $MYSQL_USER || -n $MYSQL_PASSWORD ]] || mysql_warn 'MYSQL_USER specified, but missing MYSQL_PASSWORD; MYSQL_USER will not be created'
  [[ -n $MYSQL_USER || -z $MYSQL_PASSWORD ]] || mysql_warn 'MYSQL_PASSWORD specified, but missing MYSQL_USER; MYSQL_PASSWORD will be ignored'
  for name in MYSQL_ROOT_PASSWORD MYSQL_USER MYSQL_PASSWORD; do
    [[ ${!name} != *[\'\\]* ]] ||
      echo "mockube: $name has a quote or a backslash. It is used as it is here, but the image reads it as SQL, and fails or stores another value" >&2
  done
}

mockube::create_folders() {
  local name path
  mkdir -p "$DATADIR"
  for name in socket pid-file general-log-file slow-query-log-file secure-file-priv; do
    path=$(mockube::find_option "$name" <<<"$mockube_options")
    [[ $path == /* ]] || continue
    [ "$name" = secure-file-priv ] || path=${path%/*}/
    mkdir -p "$path"
  done
}

# Clients that read no option file look for the socket where the package has it.
mockube::link_socket() {
  [ "$SOCKET" = "$mockube_package_socket" ] || ln -sfT "$SOCKET" "$mockube_package_socket" || true
}

mockube::print_root_accounts() {
  local account password
  password=$(mockube::quote_text "$MYSQL_ROOT_PASSWORD")
  echo "ALTER USER root@localhost IDENTIFIED BY $password;"
  [ "$MYSQL_ROOT_HOST" != localhost ] || return 0
  account=$(mockube::quote_account root "$MYSQL_ROOT_HOST")
  echo "CREATE USER $account IDENTIFIED BY $password;"
  echo "GRANT ALL ON *.* TO $account WITH GRANT OPTION;"
}

# Replicas get the database and its user from the binary log, but not root.
mockube::print_setup() {
  local account
  mockube::print_sql_mode
  echo 'SET SESSION sql_log_bin = 0;'
  mockube::print_root_accounts
  echo 'SET SESSION sql_log_bin = 1;'
  mockube::print_database
  [[ -n $MYSQL_USER && -n $MYSQL_PASSWORD ]] || return 0
  account=$(mockube::quote_account "$MYSQL_USER" %)
  echo "CREATE USER $account IDENTIFIED BY $(mockube::quote_text "$MYSQL_PASSWORD");"
  mockube::print_database_grant "$account"
}

mockube::set_up() {
  export MYSQL_ROOT_HOST=${MYSQL_ROOT_HOST:-%}
  export MYSQL_{DATABASE,USER,PASSWORD,ROOT_PASSWORD}+=
  mockube::create_folders
  if [ -d "$DATADIR/mysql" ]; then
    mockube::report_unfinished_setup "$mockube_data_folder"
    mockube::link_socket
    return
  fi
  mockube::check_variables
  mockube::begin_first_start
  "$mockube_server" "$@" "${mockube_extra_arguments[@]}" --initialize-insecure --default-time-zone=SYSTEM
  docker_temp_server_start mysqld "$@"
  mockube::link_socket
  mockube::load_time_zones mysql_tzinfo_to_sql
  if [ -n "$MYSQL_RANDOM_ROOT_PASSWORD" ]; then
    MYSQL_ROOT_PASSWORD=$(mockube::random_password)
    mysql_note "GENERATED ROOT PASSWORD: $MYSQL_ROOT_PASSWORD"
  fi
  mockube::print_setup | mockube::run_without_password --binary-mode
  docker_process_init_files "${mockube_init_scripts[@]}"
  [ -z "$MYSQL_ONETIME_PASSWORD" ] || docker_process_sql --database=mysql --execute "ALTER USER root@'%' PASSWORD EXPIRE"
  mockube::end_first_start
}
