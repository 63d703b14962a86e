# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# The part of the entry points that all servers share. The script also has the names of the server's program, so that a
# container which skips the entry point cannot start the server on data that it would change.
#
# Each server's file defines `check_data` and `set_up`. Both get the server's arguments, and may add to `extra_arguments`.
set -eo pipefail
extra_arguments=()

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# refuse_data FOLDER WRITER
refuse_data() {
  fail "$1 has the data of $2, and this machine's $product $series must not convert or replace it. The volume is unchanged. Run the server that wrote it, or give this one a new volume"
}

refuse_simulated_data() { refuse_data "$1" "mockube's simulated server"; }

# A first start that is killed or fails leaves data that the next start takes for complete, as in the image. This file
# in the data folder is the evidence. MySQL accepts only names with a dot in a folder that it initialises.
unfinished_mark=.mockube-unfinished-setup

# report_unfinished_setup FOLDER: the launcher reads the mark's path for `mockube why`
report_unfinished_setup() {
  [ -e "$1/$unfinished_mark" ] || return 0
  echo "mockube: the first start on $1 did not finish, so a database, a user or the work of an init script may be missing" >&2
  printf %s "$1/$unfinished_mark" >"$own_folder/unfinished-setup"
}

read_file_variables() {
  local name file value
  for name in $file_variables; do
    file=${name}_FILE
    [ -n "${!file}" ] || continue
    [ -z "${!name}" ] || fail "both $name and $file are set (but are exclusive)"
    value=$(<"${!file}")
    export "$name=$value"
    unset "$file"
  done
}

init_scripts=(/docker-entrypoint-initdb.d/*)
[ -e "${init_scripts[0]}" ] || init_scripts=()

# A shell script that is not executable is sourced, and can call `docker_process_sql`.
run_init_scripts() {
  local init_script
  for init_script in "${init_scripts[@]}"; do
    echo "docker-entrypoint.sh: running $init_script"
    # shellcheck disable=SC1090
    case $init_script in
      *.sh) if [ -x "$init_script" ]; then "$init_script"; else . "$init_script"; fi ;;
      *) load_file "$init_script" ;;
    esac
  done
}

load_file() {
  case $1 in
    *.sql) docker_process_sql <"$1" ;;
    *.sql.gz) gzip -dc "$1" | docker_process_sql ;;
    *.sql.xz) xz -dc "$1" | docker_process_sql ;;
    *.sql.zst) zstd -dc "$1" | docker_process_sql ;;
    *) echo "docker-entrypoint.sh: ignoring $1" ;;
  esac
}

# start_temporary_server ARGUMENT…: returns once `is_ready` succeeds
start_temporary_server() {
  "$server" "$@" &
  temporary_server=$!
  until is_ready >/dev/null 2>&1; do
    kill -0 "$temporary_server" 2>/dev/null || fail "the temporary server has exited"
    sleep 0.05
  done
}

# stop_temporary_server SIGNAL
stop_temporary_server() {
  kill -s "$1" "$temporary_server"
  wait "$temporary_server"
  echo "$product init process complete; ready for start up."
}

is_server() { [[ " $server_names " == *" ${1##*/} "* ]]; }

only_prints() {
  local word
  for word; do
    case $word in --version | -V | --help | '-?' | --describe-config | --print-defaults) return 0 ;; esac
  done
  return 1
}

# The first argument of the entry point may be one for the server.
is_server_argument() { [[ $1 == -* ]]; }

# A nested user namespace gives the command the server's IDs, and shows all of the container's files as its own.
exec_as_server() {
  [ "$EUID" != 0 ] || exec "$unshare" --map-user="$server_uid" --map-group="$server_uid" -- "$@"
  exec "$@"
}

run_su() {
  local shell=bash command=()
  while [ $# -gt 0 ]; do
    case $1 in
      -c | --command | -lc) command=(-c "$2") && shift ;;
      -s | --shell) shell=$2 && shift ;;
    esac
    shift
  done
  exec_as_server "$shell" "${command[@]}"
}

main() {
  local has_entry_point=
  case ${0##*/} in
    gosu | su-exec) exec_as_server "${@:2}" ;;
    su) run_su "$@" ;;
    chown | chgrp) exit ;;
    docker-entrypoint.sh)
      has_entry_point=1
      if is_server "$1"; then shift; elif ! is_server_argument "$1"; then exec "$@"; fi
      ;;
  esac
  ! only_prints "$@" || exec "$server" "$@"
  # MySQL would switch to the user of that option by itself, which it cannot here.
  if [[ $EUID == 0 && (-n $has_entry_point || $product == M* && " $*" == *' --user'*) ]]; then
    exec_as_server "$0" ${has_entry_point:+"${server_names%% *}"} "$@"
  fi
  [ -z "$note" ] || echo "mockube: $note" >&2
  check_data "$@"
  if [ -n "$has_entry_point" ]; then
    read_file_variables
    set_up "$@"
  fi
  exec "$server" "$@" "${extra_arguments[@]}"
}
