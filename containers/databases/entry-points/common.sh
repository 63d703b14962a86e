# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# The part of the entry points that all servers share. The script also has the names of the server's program, so that a
# container which skips the entry point cannot start the server on data that it would change.
#
# Each server's file defines `mockube::check_data` and `mockube::set_up`. Both get the server's arguments, and may add to `extra_arguments`.
set -eo pipefail
mockube_extra_arguments=()

mockube::fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# mockube::refuse_data FOLDER WRITER
mockube::refuse_data() {
  mockube::fail "$1 has the data of $2, and this machine's $mockube_product $mockube_series must not convert or replace it. The volume is unchanged. Run the server that wrote it, or give this one a new volume"
}

mockube::refuse_simulated_data() { mockube::refuse_data "$1" "mockube's simulated server"; }

# A first start that is killed or fails leaves data that the next start takes for complete, as in the image. This file
# in the data folder is the evidence. MySQL accepts only names with a dot in a folder that it initialises.
mockube_unfinished_mark=.mockube-unfinished-setup

# mockube::report_unfinished_setup FOLDER: the launcher reads the mark's path for `mockube why`
mockube::report_unfinished_setup() {
  [ -e "$1/$mockube_unfinished_mark" ] || return 0
  echo "mockube: the first start on $1 did not finish, so a database, a user or the work of an init script may be missing" >&2
  printf %s "$1/$mockube_unfinished_mark" >"$mockube_own_folder/unfinished-setup"
}

mockube::read_file_variables() {
  local name file value
  for name in $mockube_file_variables; do
    file=${name}_FILE
    [ -n "${!file}" ] || continue
    [ -z "${!name}" ] || mockube::fail "both $name and $file are set (but are exclusive)"
    value=$(<"${!file}")
    export "$name=$value"
    unset "$file"
  done
}

mockube_init_scripts=(/docker-entrypoint-initdb.d/*)
[ -e "${mockube_init_scripts[0]}" ] || mockube_init_scripts=()

# A shell script that is not executable is sourced, and can call `docker_process_sql`.
mockube::run_init_scripts() {
  local mockube_init_script
  for mockube_init_script in "${mockube_init_scripts[@]}"; do
    echo "docker-entrypoint.sh: running $mockube_init_script"
    # shellcheck disable=SC1090
    case $mockube_init_script in
      *.sh) if [ -x "$mockube_init_script" ]; then "$mockube_init_script"; else . "$mockube_init_script"; fi ;;
      *) mockube::load_file "$mockube_init_script" ;;
    esac
  done
}

mockube::load_file() {
  case $1 in
    *.sql) docker_process_sql <"$1" ;;
    *.sql.gz) gzip -dc "$1" | docker_process_sql ;;
    *.sql.xz) xz -dc "$1" | docker_process_sql ;;
    *.sql.zst) zstd -dc "$1" | docker_process_sql ;;
    *) echo "docker-entrypoint.sh: ignoring $1" ;;
  esac
}

# mockube::start_temporary_server ARGUMENT…: returns once `mockube::is_ready` succeeds
mockube::start_temporary_server() {
  "$mockube_server" "$@" &
  mockube_temporary_server=$!
  until mockube::is_ready >/dev/null 2>&1; do
    kill -0 "$mockube_temporary_server" 2>/dev/null || mockube::fail "the temporary server has exited"
    sleep 0.05
  done
}

# mockube::stop_temporary_server SIGNAL
mockube::stop_temporary_server() {
  kill -s "$1" "$mockube_temporary_server"
  wait "$mockube_temporary_server"
  echo "$mockube_product init process complete; ready for start up."
}

mockube::is_server() { [[ " $mockube_server_names " == *" ${1##*/} "* ]]; }

mockube::only_prints() {
  local word
  for word; do
    case $word in --version | -V | --help | '-?' | --describe-config | --print-defaults) return 0 ;; esac
  done
  return 1
}

# The first argument of the entry point may be one for the server.
mockube::is_server_argument() { [[ $1 == -* ]]; }

# A nested user namespace gives the command the server's IDs, and shows all of the container's files as its own.
mockube::exec_as_server() {
  [ "$EUID" != 0 ] || exec "$mockube_unshare" --map-user="$mockube_server_uid" --map-group="$mockube_server_uid" -- "$@"
  exec "$@"
}

mockube::run_su() {
  local shell=bash command=()
  while [ $# -gt 0 ]; do
    case $1 in
      -c | --command | -lc) command=(-c "$2") && shift ;;
      -s | --shell) shell=$2 && shift ;;
    esac
    shift
  done
  mockube::exec_as_server "$shell" "${command[@]}"
}

mockube::main() {
  local mockube_has_entry_point=
  case ${0##*/} in
    gosu | su-exec) mockube::exec_as_server "${@:2}" ;;
    su) mockube::run_su "$@" ;;
    chown | chgrp) exit ;;
    docker-entrypoint.sh)
      mockube_has_entry_point=1
      if mockube::is_server "$1"; then shift; elif ! mockube::is_server_argument "$1"; then exec "$@"; fi
      ;;
  esac
  ! mockube::only_prints "$@" || exec "$mockube_server" "$@"
  # MySQL would switch to the user of that option by itself, which it cannot here.
  if [[ $EUID == 0 && (-n $mockube_has_entry_point || $mockube_product == M* && " $*" == *' --user'*) ]]; then
    mockube::exec_as_server "$0" ${mockube_has_entry_point:+"${mockube_server_names%% *}"} "$@"
  fi
  [ -z "$mockube_note" ] || echo "mockube: $mockube_note" >&2
  mockube::check_data "$@"
  if [ -n "$mockube_has_entry_point" ]; then
    mockube::read_file_variables
    mockube::set_up "$@"
  fi
  exec "$mockube_server" "$@" "${mockube_extra_arguments[@]}"
}
