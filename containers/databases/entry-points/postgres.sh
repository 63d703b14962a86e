# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Source of the variables and their defaults: the page of the postgres image on Docker Hub.
# The image's own script can be sourced, so users' scripts call the functions whose names lack the prefix. They may have
# set `-u` and changed `IFS`.
set -E

mockube::check_data() {
  local folder=$PGDATA previous='' word written_by
  for word; do
    [ "$previous" != -D ] || folder=$word
    previous=$word
  done
  [ ! -e "$folder/$mockube_seed_file" ] || mockube::refuse_simulated_data "$folder"
  if [ -s "$folder/PG_VERSION" ]; then
    written_by=$(<"$folder/PG_VERSION")
    [ "$written_by" = "$mockube_series" ] || mockube::refuse_data "$folder" "$mockube_product $written_by"
  fi
  [ ! -L "$mockube_own_folder/status" ] || return 0
  [[ -z $mockube_is_temporary_copy || ! -e $folder/postmaster.pid ]] || mockube::skip_syncs "$@"
  # In the image, the server is process 1, so it knows that an earlier container's lock is stale. Here a probe may have that PID.
  rm -f "$folder/postmaster.pid"
  ln -s "$(realpath -m "$folder")/postmaster.pid" "$mockube_own_folder/status"
}

# The copy of a running server would sync every file before it recovers. The server itself tells whether the container
# asks for syncs: it reads the container's files and arguments after a file that turns them off.
mockube::skip_syncs() {
  local config trial=$mockube_own_folder/without-syncs.conf
  config=$("$mockube_server" "$@" -C config_file 2>/dev/null) || return 0
  printf "fsync = off\ninclude '%s'\n" "${config//\'/\'\'}" >"$trial"
  [ "$("$mockube_server" "$@" -c "config_file=$trial" -C fsync 2>/dev/null)" = off ] || return 0
  mockube_extra_arguments+=(-c fsync=off)
}

file_env() { mockube::read_variable "$@"; }
_main() { mockube::enter "$@"; }
_is_sourced() { [ "${FUNCNAME[1]-}" = source ]; }
_pg_want_help() { mockube::only_prints "$@"; }

docker_process_sql() {
  PGHOST='' PGHOSTADDR='' psql --no-psqlrc --no-password --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" \
    ${POSTGRES_DB:+"--dbname=$POSTGRES_DB"} "$@"
}

# With a file, `\ir` finds its neighbours, and errors name the line.
mockube::load_sql_file() { docker_process_sql --file "$1"; }

docker_process_init_files() {
  # shellcheck disable=SC2034 # Sourced scripts use it.
  psql=(docker_process_sql)
  mockube::run_files "$@"
}

# Since version 18, the image keeps its data in a folder for each version, and refuses a volume at the earlier path.
mockube::find_old_layout() {
  local path
  [[ $PGDATA == /var/lib/postgresql/[0-9]*/docker ]] || return 0
  for path in /var/lib/postgresql{,/data,/*/docker}/PG_VERSION; do
    [ ! -s "$path" ] || OLD_DATABASES+=("${path%/*}")
  done
  [ ${#OLD_DATABASES[@]} = 0 ] || return 0
  for path in "${mockube_mount_paths[@]}"; do
    [ "$path" != /var/lib/postgresql/data ] || OLD_DATABASES=("$path (unused mount/volume)")
  done
}

docker_setup_env() {
  mockube::read_variable POSTGRES_USER postgres
  mockube::read_variable POSTGRES_DB "$POSTGRES_USER"
  mockube::read_variable POSTGRES_PASSWORD
  mockube::read_variable POSTGRES_INITDB_ARGS
  POSTGRES_HOST_AUTH_METHOD=${POSTGRES_HOST_AUTH_METHOD-}
  DATABASE_ALREADY_EXISTS=${DATABASE_ALREADY_EXISTS-}
  OLD_DATABASES=()
  if [ -s "$PGDATA/PG_VERSION" ]; then DATABASE_ALREADY_EXISTS=true; else mockube::find_old_layout; fi
}

docker_create_db_directories() {
  local folder
  for folder in "$PGDATA" ${POSTGRES_INITDB_WALDIR:+"$POSTGRES_INITDB_WALDIR"}; do
    mkdir -p "$folder"
    # A pod's fsGroup makes the folder writable for the group, which the server refuses.
    chmod 00700 "$folder" || true
  done
}

docker_verify_minimum_env() {
  if [ "$POSTGRES_HOST_AUTH_METHOD" = trust ]; then
    echo 'WARNING: POSTGRES_HOST_AUTH_METHOD has been set to "trust".' >&2
  elif [ -z "$POSTGRES_PASSWORD" ]; then
    printf %s "$mockube_no_password_error" >&2
    exit 1
  fi
}

docker_error_old_databases() {
  [ ${#OLD_DATABASES[@]} -gt 0 ] || return 0
  printf %s "${mockube_old_layout_error/\%s/${OLD_DATABASES[*]}}" >&2
  exit 1
}

# shellcheck disable=SC2120 # Users' scripts pass arguments for initdb.
docker_init_database_dir() {
  local mockube_options=(${POSTGRES_INITDB_WALDIR:+"--waldir=$POSTGRES_INITDB_WALDIR"} "$@")
  # The variable is shell text, with quotes and references.
  eval "set -- $POSTGRES_INITDB_ARGS"
  [[ ${LANG-} != C.UTF-8 || $POSTGRES_INITDB_ARGS =~ --(locale|no-locale|lc-collate) ]] ||
    echo "mockube: LANG is C.UTF-8, so text and the names of init scripts sort by their bytes, and not as with the image's en_US.utf8" >&2
  initdb --username "$POSTGRES_USER" --pwfile /dev/stdin "$@" "${mockube_options[@]}" < <(printf '%s\n' "$POSTGRES_PASSWORD")
  # The image's template for this file has the setting.
  sed -i "s/^#listen_addresses = 'localhost'.*/listen_addresses = '*'/" "$PGDATA/postgresql.conf"
}

# By default, other hosts log in with the method for which the server stores passwords.
pg_setup_hba_conf() {
  [ "${1-}" != postgres ] || shift
  [ -n "$POSTGRES_HOST_AUTH_METHOD" ] || POSTGRES_HOST_AUTH_METHOD=$("$mockube_server" -C password_encryption "$@")
  # Before version 10, that setting is a boolean.
  [ "$POSTGRES_HOST_AUTH_METHOD" != on ] || POSTGRES_HOST_AUTH_METHOD=md5
  printf '\nhost all all all %s\n' "$POSTGRES_HOST_AUTH_METHOD" >>"$PGDATA/pg_hba.conf"
}

# Init scripts may restart this server with pg_ctl, or `wait` for their own children, so it is no child of this shell.
docker_temp_server_start() {
  [ "${1-}" != postgres ] || shift
  mockube::check_data "$@"
  local options=("$@" -c listen_addresses= -p "${PGPORT:-5432}")
  [ -n "${DATABASE_ALREADY_EXISTS-}" ] || options+=(-c archive_mode=off)
  # pg_ctl passes the options through sh.
  local IFS=' '
  PGUSER=${PGUSER:-$POSTGRES_USER} pg_ctl start --wait --pgdata "$PGDATA" --options "${options[*]@Q}"
}

docker_temp_server_stop() { pg_ctl stop --wait --pgdata "$PGDATA" --mode fast; }

docker_setup_db() {
  printf '%s\n' "SELECT format('CREATE DATABASE %I', :'name') WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \\gexec" |
    docker_process_sql --dbname postgres --set "name=$POSTGRES_DB"
}

mockube::create_cluster() {
  # initdb needs an empty folder, so the mark follows its first subfolder.
  { until [ -d "$PGDATA/global" ]; do sleep 0.01; done && : >"$PGDATA/$mockube_unfinished_mark"; } &
  local mockube_marking=$!
  docker_init_database_dir
  kill "$mockube_marking" 2>/dev/null || true
  wait "$mockube_marking" || : >"$PGDATA/$mockube_unfinished_mark"
}

mockube::fill_cluster() {
  export PGPASSWORD=${PGPASSWORD:-$POSTGRES_PASSWORD}
  docker_temp_server_start "$@"
  docker_setup_db
  docker_process_init_files "${mockube_init_scripts[@]}"
  docker_temp_server_stop
}

mockube::run_first_start() {
  local mockube_mark=$PGDATA/$mockube_unfinished_mark
  docker_verify_minimum_env
  docker_error_old_databases
  mockube::create_cluster
  pg_setup_hba_conf "$@"
  # With the default settings and nothing to create, a temporary server could neither change anything nor fail.
  if [[ $POSTGRES_DB != postgres || -n $*$POSTGRES_INITDB_ARGS${mockube_init_scripts[*]} ]]; then mockube::fill_cluster "$@"; fi
  unset PGPASSWORD
  rm -f "$mockube_mark"
  echo "PostgreSQL init process complete; ready for start up."
}

mockube::set_up() {
  docker_setup_env
  docker_create_db_directories
  if [ -z "$DATABASE_ALREADY_EXISTS" ]; then
    mockube::run_first_start "$@"
  else
    mockube::report_unfinished_setup "$PGDATA"
    echo "PostgreSQL Database directory appears to contain a database; Skipping initialization"
  fi
  set +u
  # Programs that the server starts, such as its archive_command, see none of these in the image.
  unset "${!POSTGRES_@}"
}

# docker-ensure-initdb.sh and docker-enforce-initdb.sh run the first start, and then exit.
mockube::run_tool() {
  [ "$EUID" != 0 ] || mockube::exec_as_server "$0" "${@:2}"
  local mockube_tool=$1
  shift
  [ "${1-}" != postgres ] || shift
  docker_setup_env
  if [ -z "$DATABASE_ALREADY_EXISTS" ]; then
    mockube::check_data "$@"
    docker_create_db_directories
    set -u
    mockube::run_first_start "$@"
  elif [ "$mockube_tool" = docker-ensure-initdb.sh ]; then
    docker_create_db_directories
    echo "$mockube_tool: note: database already initialized in '$PGDATA'!" >&2
  else
    echo "$mockube_tool: error: (unexpected) database found in '$PGDATA'!" >&2
    exit 1
  fi
}
