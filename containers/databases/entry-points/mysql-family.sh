# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# What the entry points of MySQL and MariaDB share. mysql.sh or mariadb.sh follows, and defines `mockube::set_up` and
# `mockube::choose_defaults`. Sources of the variables, functions and messages: the images' pages on Docker Hub, and
# runs of their entry points.

mockube_client=${mockube_product,,}

# The functions without a prefix are those that the images offer to sourced init scripts.
mysql_log() {
  local level=$1
  shift
  [[ $# -gt 0 || $mockube_product == MariaDB ]] || set -- "$(cat)"
  echo "$(date '+%F %T%:z') [$level] [Entrypoint]: $*"
}

mysql_note() { mysql_log Note "$@"; }
mysql_warn() { mysql_log Warn "$@" >&2; }

mysql_error() {
  mysql_log ERROR "$@" >&2
  exit 1
}

file_env() { mockube::read_variable "$@"; }
_main() { mockube::enter "$@"; }

# mysql_get_config OPTION SERVER ARGUMENT…
mysql_get_config() { mockube::describe_options "${@:3}" 2>/dev/null | mockube::find_option "$1"; }

docker_process_sql() {
  local mockube_variable=${mockube_product^^}_ROOT_PASSWORD
  local mockube_password=${!mockube_variable}
  if [ "$1" = --dont-use-mysql-root-password ]; then
    mockube_password=
    shift
  fi
  MYSQL_PWD=$mockube_password mockube::run_client ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"
}

# shellcheck disable=SC2034 # Init scripts pipe SQL into the array.
docker_process_init_files() {
  mysql=(docker_process_sql)
  mockube::run_files "$@"
}

# docker_temp_server_start SERVER ARGUMENT…
docker_temp_server_start() {
  mockube::start_temporary_server "${@:2}" "${mockube_extra_arguments[@]}" --socket="$SOCKET" "${mockube_temporary_options[@]}"
}

docker_temp_server_stop() {
  kill "$mockube_temporary_server"
  wait "$mockube_temporary_server"
}

mockube_temporary_options=(--skip-networking --default-time-zone=SYSTEM)
mockube_client_options=(--protocol=socket --host=localhost --user=root)

mockube::run_client() { "$mockube_client" "${mockube_client_options[@]}" --socket="$SOCKET" "$@"; }
# shellcheck disable=SC2120 # The other scripts pass arguments.
mockube::run_without_password() { MYSQL_PWD='' mockube::run_client --database=mysql "$@"; }

# A refused login is an answer too. The container's option files could keep the client from ever getting one.
mockube::is_ready() {
  local output
  output=$(MYSQL_PWD='' "$mockube_client" --no-defaults "${mockube_client_options[@]}" --socket="$SOCKET" --execute 'DO 0' 2>&1) ||
    [[ $output == 'ERROR 1'[0-9][0-9][0-9]* ]]
}

# The server knows best what its option files and arguments add up to. The folder keeps it away from the real data.
mockube::describe_options() {
  "$mockube_server" "$@" "${mockube_extra_arguments[@]}" --verbose --help --log-bin-index="$mockube_own_folder/unused"
}

# mockube::find_option NAME: reads the output of `mockube::describe_options`
mockube::find_option() { sed -n "s/^$1  *//p" | tail -n 1; }

# Lists the options that the server gets from its files and its arguments, between spaces and with dashes for underscores.
mockube::list_given_options() {
  local file_flags=() options
  while [[ ${1-} == --no-defaults || ${1-} == --defaults-* ]]; do
    file_flags+=("$1")
    shift
  done
  options=" $("$mockube_server" "${file_flags[@]}" --print-defaults | tr '\n' ' ') $* "
  options=${options//_/-}
  options=${options// --loose-/ --}
  options=${options// -h/ --datadir=}
  printf %s "${options// --skip-/ --}"
}

# The machine's build has other defaults than the image's package. Without a `datadir`, the data would be on no volume.
mockube::add_missing_defaults() {
  local given option name mockube_defaults=(datadir=/var/lib/mysql)
  mockube::choose_defaults "$@"
  given=$(mockube::list_given_options "$@")
  for option in "${mockube_defaults[@]}"; do
    name=${option%%=*}
    [[ $given == *" --${name#skip-}"[=\ ]* ]] || mockube_extra_arguments+=("--$option")
  done
  # The server would switch to that user by itself, which it cannot here.
  if [[ $EUID == 0 && "$given ${mockube_extra_arguments[*]} " == *' --user=mysql '* ]]; then
    mockube::exec_as_server "${mockube_server_names%% *}" "$@"
  fi
}

mockube::check_data() {
  local log creator='' errors=$mockube_own_folder/option-errors
  mockube::add_missing_defaults "$@"
  mockube_options=$(mockube::describe_options "$@" 2>"$errors") ||
    mysql_error "${mockube_server_names%% *} failed while attempting to check config"$'\n'"$(<"$errors")"
  DATADIR=$(mockube::find_option datadir <<<"$mockube_options")
  SOCKET=$(mockube::find_option socket <<<"$mockube_options")
  mockube_data_folder=${DATADIR%/}
  [ ! -e "$mockube_data_folder/$mockube_seed_file" ] || mockube::refuse_simulated_data "$mockube_data_folder"
  [ -d "$mockube_data_folder/mysql" ] || return 0

  # The header of InnoDB's redo log names the release that created it.
  for log in "$mockube_data_folder"/{'#innodb_redo/#ib_redo'*[0-9],ib_logfile0}; do
    [ ! -f "$log" ] || creator=$(head -c 64 "$log" | grep -aoE '(MySQL|MariaDB) [0-9]+\.[0-9]+') || true
    [ "$creator" != "$mockube_product $mockube_series" ] || return 0
  done
  mockube::refuse_data "$mockube_data_folder" "${creator:-an unknown release}"
}

# Text is quoted for the SQL mode that this statement sets.
mockube::print_sql_mode() { echo "SET SESSION sql_mode = 'NO_BACKSLASH_ESCAPES', autocommit = 1;"; }
mockube::quote_text() { printf "'%s'" "${1//\'/\'\'}"; }
mockube::quote_name() { printf %s "\`${1//\`/\`\`}\`"; }
mockube::quote_account() { printf %s "$(mockube::quote_text "$1")@$(mockube::quote_text "$2")"; }
mockube::random_password() { head -c 24 /dev/urandom | base64; }

mockube::print_database() {
  [ -z "$MYSQL_DATABASE" ] || echo "CREATE DATABASE IF NOT EXISTS $(mockube::quote_name "$MYSQL_DATABASE");"
}

# mockube::print_database_grant ACCOUNT: in a grant, an underscore matches any character
mockube::print_database_grant() {
  [ -z "$MYSQL_DATABASE" ] || echo "GRANT ALL ON $(mockube::quote_name "${MYSQL_DATABASE//_/\\_}").* TO $1;"
}

# mockube::load_time_zones TOOL ARGUMENT…
mockube::load_time_zones() {
  [ -z "$MYSQL_INITDB_SKIP_TZINFO" ] || return 0
  if command -v "$1" >/dev/null && [ -d /usr/share/zoneinfo ]; then
    "$@" /usr/share/zoneinfo 2>/dev/null | mockube::run_without_password
  else
    echo "mockube: the server has no named time zones, because this machine lacks $1 or /usr/share/zoneinfo" >&2
  fi
}

mockube::begin_first_start() {
  command -v "$mockube_client" >/dev/null || mockube::fail "this machine has no $mockube_client to set up the database. Install $mockube_packages"
  : >"$mockube_data_folder/$mockube_unfinished_mark"
  # The images' init scripts inherit this option.
  shopt -s nullglob
  mysql_note 'Initializing database files'
}

mockube::end_first_start() {
  docker_temp_server_stop
  rm -f "$mockube_data_folder/$mockube_unfinished_mark"
  mysql_note "$mockube_product init process done. Ready for start up."
}
