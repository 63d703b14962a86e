# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Redis and Valkey. Their images read no variables, except VALKEY_EXTRA_FLAGS.

mockube::is_server_argument() { [[ $1 == -* || $1 == *.conf ]]; }

declare -A mockube_config

# mockube::read_directive NAME [VALUE]: keeps the last value of each directive, without its quotes
mockube::read_directive() {
  local name=${1,,} value=$2
  [[ ! $value =~ ^\"(.*)\"$ && ! $value =~ ^\'(.*)\'$ ]] || value=${BASH_REMATCH[1]}
  if [ "$name" = include ]; then mockube::read_config_file "$value"; else mockube_config[$name]=$value; fi
}

mockube::read_config_file() {
  local name value
  [ -f "$1" ] || return 0
  while IFS=$' \t\r' read -r name value || [ -n "$name" ]; do
    [[ $name != [a-zA-Z]* ]] || mockube::read_directive "$name" "${value%$'\r'}"
  done <"$1"
}

# The arguments are an optional file, and then directives. One word may hold both a name and its value.
mockube::read_arguments() {
  [[ $1 == -* ]] || mockube::read_config_file "$1"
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

mockube::check_data() {
  local file folder takes_snapshots=no
  # shellcheck disable=SC2206 # The image splits the variable into words.
  [ -z "$mockube_has_entry_point" ] || [ "$mockube_product" = Redis ] || mockube_extra_arguments=($VALKEY_EXTRA_FLAGS)
  mockube::read_arguments "$@" "${mockube_extra_arguments[@]}"
  folder=${mockube_config[dir]:-.}
  for file in "$folder/${mockube_config[dbfilename]:-dump.rdb}" "$folder/${mockube_config[appendfilename]:-appendonly.aof}" \
    "$folder/${mockube_config[appenddirname]:-appendonlydir}"/*.{rdb,aof}; do
    [ ! -f "$file" ] || mockube::check_file "$file"
  done
  # The images are built with this default, so that other pods can connect without a password.
  [ -n "${mockube_config[protected-mode]}" ] || mockube_extra_arguments+=(--protected-mode no)
  # A server with an append-only file has nothing only in memory, and `save ""` asks for no file at all.
  if [ "${mockube_config[appendonly],,}" != yes ] && [ -n "${mockube_config[save]-default}" ] && [[ ! -v mockube_config[sentinel] ]]; then
    takes_snapshots=yes
  fi
  # mockube reads this file when it asks the server to save.
  printf '%s\0' "${mockube_config[port]:-6379}" "$takes_snapshots" "${mockube_config[requirepass]}" >"$mockube_own_folder/save-with"
}

mockube::set_up() { :; }
