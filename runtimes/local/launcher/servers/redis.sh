# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Redis and Valkey. Their images read no variables, except VALKEY_EXTRA_FLAGS.

is_server_argument() { [[ $1 == -* || $1 == *.conf ]]; }

declare -A config

# read_directive NAME [VALUE]: keeps the last value of each directive, without its quotes
read_directive() {
  local name=${1,,} value=$2
  [[ ! $value =~ ^\"(.*)\"$ && ! $value =~ ^\'(.*)\'$ ]] || value=${BASH_REMATCH[1]}
  if [ "$name" = include ]; then read_config_file "$value"; else config[$name]=$value; fi
}

read_config_file() {
  local name value
  [ -f "$1" ] || return 0
  while IFS=$' \t\r' read -r name value || [ -n "$name" ]; do
    [[ $name != [a-zA-Z]* ]] || read_directive "$name" "${value%$'\r'}"
  done <"$1"
}

# The arguments are an optional file, and then directives. One word may hold both a name and its value.
read_arguments() {
  [[ $1 == -* ]] || read_config_file "$1"
  while [ $# -gt 0 ]; do
    case $1 in
      --*' '*) set -- "${1%% *}" "${1#* }" "${@:2}" && continue ;;
      --?*) if [[ $2 == --* ]]; then read_directive "${1#--}"; else read_directive "${1#--}" "$2"; fi ;;
    esac
    shift
  done
}

check_file() {
  local header writer
  # The header's fields are strings with their lengths in front.
  header=$(head -c 256 "$1" | tr -c '[:graph:]' ' ')
  [[ $header != *mockube-* ]] || refuse_simulated_data "$1"
  [[ $header =~ (redis|valkey)-ver\ +([0-9]+\.[0-9]+) ]] || return 0
  writer="${BASH_REMATCH[1]^} ${BASH_REMATCH[2]}"
  [ "$writer" = "$product $series" ] || refuse_data "$1" "$writer"
}

check_data() {
  local file folder takes_snapshots=no
  # shellcheck disable=SC2206 # The image splits the variable into words.
  [ -z "$has_entry_point" ] || [ "$product" = Redis ] || extra_arguments=($VALKEY_EXTRA_FLAGS)
  read_arguments "$@" "${extra_arguments[@]}"
  folder=${config[dir]:-.}
  for file in "$folder/${config[dbfilename]:-dump.rdb}" "$folder/${config[appendfilename]:-appendonly.aof}" \
    "$folder/${config[appenddirname]:-appendonlydir}"/*.{rdb,aof}; do
    [ ! -f "$file" ] || check_file "$file"
  done
  # The images are built with this default, so that other pods can connect without a password.
  [ -n "${config[protected-mode]}" ] || extra_arguments+=(--protected-mode no)
  # A server with an append-only file has nothing only in memory, and `save ""` asks for no file at all.
  if [ "${config[appendonly],,}" != yes ] && [ -n "${config[save]-default}" ] && [[ ! -v config[sentinel] ]]; then
    takes_snapshots=yes
  fi
  # mockube reads this file when it asks the server to save.
  printf '%s\0' "${config[port]:-6379}" "$takes_snapshots" "${config[requirepass]}" >"$own_folder/save-with"
}

set_up() { :; }
