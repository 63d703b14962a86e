# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Redis and Valkey. Their images set nothing up, so the entry point only prepares a command and runs it. If that is the
# server, this script starts again under the server's name, and checks the data.

declare -A mockube_config=([dir]=.)

# mockube::unquote VARIABLE
mockube::unquote() {
  local -n text=$1
  [[ ! $text =~ ^\"(.*)\"$ && ! $text =~ ^\'(.*)\'$ ]] || text=${BASH_REMATCH[1]}
}

# mockube::read_directive NAME [VALUE]: keeps the last value of each directive, without its quotes
mockube::read_directive() {
  local name=${1,,} value=$2
  mockube::unquote name
  mockube::unquote value
  # The server enters its folder at once, so later paths start there.
  if [[ ($name == dir || $name == include) && $value != /* ]]; then value=${mockube_config[dir]}/$value; fi
  case $name in
    include) mockube::read_config_files "$value" ;;
    ?*) mockube_config[$name]=$value ;;
  esac
}

mockube::read_lines() {
  local name value
  while IFS=$' \t\r' read -r name value || [ -n "$name" ]; do
    [[ $name != [a-zA-Z\"\']* ]] || mockube::read_directive "$name" "${value%$'\r'}"
  done
}

# mockube::read_config_files PATTERN
mockube::read_config_files() {
  local file IFS=
  for file in $1; do
    [ ! -f "$file" ] || mockube::read_lines <"$file"
  done
}

# A dash as the first or the last argument stands for directives on standard input.
mockube::has_input() { [[ $# -gt 0 && ($1 == - || ${!#} == -) ]]; }

# The arguments are an optional file, and then directives. One word may hold both a name and its value.
mockube::read_arguments() {
  [[ $1 == -* ]] || mockube::read_config_files "$1"
  if mockube::has_input "$@"; then
    mockube_input=$(cat)
    mockube::read_lines <<<"$mockube_input"
  fi
  while [ $# -gt 0 ]; do
    case $1 in
      --*' '*) set -- "${1%% *}" "${1#* }" "${@:2}" && continue ;;
      --?*) if [[ $2 == --* ]]; then mockube::read_directive "${1#--}"; else mockube::read_directive "${1#--}" "$2"; fi ;;
    esac
    shift
  done
}

mockube::check_file() {
  local header writer
  # The header's fields are strings with their lengths in front.
  header=$(head -c 256 "$1" | tr -c '[:graph:]' ' ')
  [[ $header != *mockube-* ]] || mockube::refuse_simulated_data "$1"
  [[ $header =~ (redis|valkey)-ver\ +([0-9]+\.[0-9]+) ]] || return 0
  writer="${BASH_REMATCH[1]^} ${BASH_REMATCH[2]}"
  [ "$writer" = "$mockube_product $mockube_series" ] || mockube::refuse_data "$1" "$writer"
}

mockube::check_files() {
  local file folder=${mockube_config[dir]}
  for file in "$folder/${mockube_config[dbfilename]:-dump.rdb}" "$folder/${mockube_config[appendfilename]:-appendonly.aof}" \
    "$folder/${mockube_config[appenddirname]:-appendonlydir}"/*.{rdb,aof}; do
    [ ! -f "$file" ] || mockube::check_file "$file"
  done
}

# mockube::record_settings DEFAULT_PORT TAKES_SNAPSHOTS: mockube reads this file when it asks the server to save
mockube::record_settings() {
  printf '%s\0' "${mockube_config[port]:-$1}" "$2" "${mockube_config[requirepass]}" "$(mockube::dump_file)" >"$mockube_own_folder/save-with"
}

mockube::dump_file() { realpath -m "${mockube_config[dir]}/${mockube_config[dbfilename]:-dump.rdb}"; }

# mockube::add_directive NAME VALUE…: overrides the container's own settings
mockube::add_directive() {
  if [[ -v mockube_input ]]; then mockube_input+=$'\n'$*; else mockube_extra_arguments+=("--$1" "${@:2}"); fi
}

# In a copy of the cluster, this folder has what the origin's server had in memory. See redis/copy.ts in the launcher.
mockube_carried=$mockube_own_folder/carried

mockube::resume_server() {
  local directive dump
  [ -e "$mockube_carried/directives" ] || return 0
  while read -ra directive; do mockube::add_directive "${directive[@]}"; done <"$mockube_carried/directives"
  [ -e "$mockube_carried/keys.rdb" ] || return 0
  dump=$(mockube::dump_file)
  [ ! -e "$dump" ] || mv "$dump" "$dump.mockube-set-aside"
  mv "$mockube_carried/keys.rdb" "$dump"
}

mockube::check_data() {
  local takes_snapshots=no
  # These start no server, and the last two take no further argument.
  case $1 in -v | -h | --test-memory | --check-system) return ;; esac
  mockube::read_arguments "$@"
  if [[ -v mockube_config[sentinel] ]]; then
    [[ ! -e $mockube_carried/sentinel.conf || ! -w $1 ]] || cat "$mockube_carried/sentinel.conf" >"$1"
    # Sentinel has no keys, but a server in the same container has.
    [ -e "$mockube_own_folder/save-with" ] || mockube::record_settings 26379 no
    return
  fi
  mockube::check_files
  # The images are built with this default, so that other pods can connect without a password.
  [ -n "${mockube_config[protected-mode]}" ] || mockube::add_directive protected-mode no
  mockube::resume_server
  # The server reads its input again.
  [[ ! -v mockube_input ]] || exec <<<"$mockube_input"
  # A server with an append-only file has nothing only in memory, and `save ""` asks for no file at all.
  if [ "${mockube_config[appendonly],,}" != yes ] && [ -n "${mockube_config[save]-default}" ]; then
    takes_snapshots=yes
  fi
  mockube::record_settings 6379 "$takes_snapshots"
}

# Debian has separate packages for Sentinel, and for the links that give Valkey's tools the names of Redis.
mockube::run_tool() {
  case $1 in
    *-sentinel) mockube::main "${@:2}" --sentinel ;;
    redis-*) exec "valkey-${1#redis-}" "${@:2}" ;;
  esac
}

# From Redis 8 on, the image loads each executable module in one folder. Unless a volume has that folder, the modules are
# those that were installed with this machine's server.
mockube::add_modules() {
  local module mount_path image_folder=/usr/local/lib/redis/modules
  local folder=${mockube_server%/*/*}/lib/redis/modules
  for mount_path in "${mockube_mount_paths[@]}"; do
    [[ $image_folder/ != "$mount_path"/* && $mount_path != "$image_folder"/* ]] || folder=$image_folder
  done
  for module in "$folder"/*.so; do
    [[ ! -f $module || ! -s $module || ! -x $module ]] || mockube_command+=(--loadmodule "$module")
  done
  [[ " ${mockube_command[*]}" == *' --loadmodule '* ]] ||
    echo "mockube: this machine lacks the modules that the image of Redis 8 has, so JSON.*, FT.*, TS.* and BF.* are not supported" >&2
}

mockube::enter_redis_image() {
  local name=${1##*/}
  [[ $name == redis-server || $name == redis-sentinel ]] || exec "$@"
  if [[ $name == redis-server && ${mockube_series%.*} -ge 8 && " $* " != *' --sentinel '* ]]; then
    echo "Starting Redis Server"
    mockube::add_modules
  fi
  [ -z "$SKIP_DROP_PRIVS" ] || exec "${mockube_command[@]}"
  mockube::exec_as_server "${mockube_command[@]}"
}

# The image appends the flags to any command, and changes the user only for one spelling of the server.
mockube::enter_valkey_image() {
  # shellcheck disable=SC2206 # The image splits the variable into words.
  mockube_command+=($VALKEY_EXTRA_FLAGS)
  [ "$1" = valkey-server ] || exec "${mockube_command[@]}"
  mockube::exec_as_server "${mockube_command[@]}"
}

if [ "${BASH_SOURCE[0]##*/}" = docker-entrypoint.sh ]; then
  mockube_command=("$@")
  [[ $1 != -* && $1 != *.conf ]] || mockube_command=("${mockube_server_names%% *}" "$@")
  # A script that has chosen another mask than the runtime's keeps it.
  [ "$(umask)" != 0022 ] || umask 077
  "mockube::enter_${mockube_product,}_image" "${mockube_command[@]}"
  exit
fi
