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

# mockube::read_variable NAME [DEFAULT]: exports the variable, whose value may be in the file that NAME_FILE names
mockube::read_variable() {
  local mockube_file=${1}_FILE mockube_value=${!1:-${2-}}
  if [ -n "${!mockube_file-}" ]; then
    [ -z "${!1-}" ] || mockube::fail "both $1 and $mockube_file are set (but are exclusive)"
    mockube_value=$(<"${!mockube_file}")
  fi
  export "$1=$mockube_value"
  unset "$mockube_file"
}

mockube::read_file_variables() {
  local name file
  for name in $mockube_file_variables; do
    file=${name}_FILE
    [ -z "${!file}" ] || mockube::read_variable "$name"
  done
}

mockube_init_scripts=(/docker-entrypoint-initdb.d/*)
[ -e "${mockube_init_scripts[0]}" ] || mockube_init_scripts=()

mockube::run_init_scripts() { mockube::run_files "${mockube_init_scripts[@]}"; }

# As in the images, a sourced script finds its own path in `f`.
mockube::run_files() {
  local f
  for f; do
    if [[ $f != *.sh ]]; then
      mockube::load_file "$f"
    else
      mockube::run_shell_script "$@"
    fi
  done
}

mockube::announce() { echo "/usr/local/bin/docker-entrypoint.sh: $*"; }

# A script that is not executable is sourced, and can call `docker_process_sql`.
mockube::run_shell_script() {
  if [ -x "$f" ]; then
    mockube::announce running "$f"
    "$f"
  else
    mockube::announce sourcing "$f"
    # shellcheck disable=SC1090
    . "$f"
  fi
}

mockube::load_sql_file() { docker_process_sql <"$1"; }

mockube::load_file() {
  if [[ ! $1 =~ \.sql(\.(gz|xz|zst))?$ ]]; then
    mockube::announce ignoring "$1"
    return
  fi
  mockube::announce running "$1"
  case $1 in
    *.sql) mockube::load_sql_file "$1" ;;
    *.gz) gzip -dc "$1" | docker_process_sql ;;
    *.xz) xz -dc "$1" | docker_process_sql ;;
    *.zst) zstd -dc "$1" | docker_process_sql ;;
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

# The entry point's arguments are a command other than the server.
mockube::run_command() { exec "$@"; }

# Runs the entry point in a shell that has sourced this script, and so has another name.
mockube::enter() {
  local mockube_called_as=docker-entrypoint.sh
  set +u
  mockube::main "$@"
}

mockube::main() {
  # An entry point that has the function `_main` only defines its functions when it is sourced.
  if [ "${FUNCNAME[1]-}" = source ]; then
    declare -F _main >/dev/null || mockube::enter "$@"
    return
  fi
  local mockube_has_entry_point=
  case ${mockube_called_as:-${0##*/}} in
    gosu | su-exec) mockube::exec_as_server "${@:2}" ;;
    su) mockube::run_su "$@" ;;
    chown | chgrp) exit ;;
    docker-entrypoint.sh)
      mockube_has_entry_point=1
      if mockube::is_server "$1"; then
        # The images set nothing up for a server that is named by its path.
        [[ $1 != */* ]] || mockube_has_entry_point=
        shift
      elif ! mockube::is_server_argument "$1"; then
        mockube::run_command "$@"
      fi
      ;;
  esac
  ! mockube::only_prints "$@" || exec "$mockube_server" "$@"
  # MySQL would switch to the user of that option by itself, which it cannot here.
  if [[ $EUID == 0 && (-n $mockube_has_entry_point || $mockube_product == M* && " $*" == *' --user'*) ]]; then
    [ -z "$mockube_has_entry_point" ] || mockube::exec_as_server "${BASH_SOURCE[0]}" "${mockube_server_names%% *}" "$@"
    mockube::exec_as_server "${mockube_server_names%% *}" "$@"
  fi
  [ -z "$mockube_note" ] || echo "mockube: $mockube_note" >&2
  mockube::check_data "$@"
  if [ -n "$mockube_has_entry_point" ]; then
    mockube::read_file_variables
    mockube::set_up "$@"
  fi
  exec "$mockube_server" "$@" "${mockube_extra_arguments[@]}"
}
