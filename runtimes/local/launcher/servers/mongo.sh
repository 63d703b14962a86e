# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Source of the variables and their defaults: the page of the mongo image on Docker Hub.

check_data() {
  local written_by
  # The server merges its file and its arguments, and prints them as YAML with one key on each line.
  resolved_config=$("$server" "$@" --outputConfig) || exec "$server" "$@"
  data_folder=/data/db
  [[ ! $resolved_config =~ clusterRole:\ configsvr ]] || data_folder=/data/configdb
  [[ ! $resolved_config =~ dbPath:\ \"?([^\"$'\n']+) ]] || data_folder=${BASH_REMATCH[1]}
  [[ ! -e $data_folder/changes.json && ! -e $data_folder/replset.json ]] || refuse_simulated_data "$data_folder"

  # No file of the server names its release in plain text, so this script keeps a record.
  if [ -e "$data_folder/WiredTiger" ]; then
    written_by=$(cat "$data_folder/mockube-release" 2>/dev/null) || written_by="an unknown release"
    [ "$written_by" = "$product $series" ] || refuse_data "$data_folder" "$written_by"
  elif [ -w "$data_folder" ]; then
    echo "$product $series" >"$data_folder/mockube-release"
  fi
  # The server acknowledges a write while its journal is still in memory, where a fork would miss it.
  [[ $resolved_config == *configString:* ]] ||
    extra_arguments+=(--wiredTigerEngineConfigString 'transaction_sync=(enabled=true,method=none)')
}

is_ready() { grep -qi 'waiting for connections' "$own_folder/mongod.log"; }

load_file() {
  if [[ $1 == *.js ]]; then "${mongo[@]}" "$MONGO_INITDB_DATABASE" "$1"; else echo "docker-entrypoint.sh: ignoring $1"; fi
}

initialize() {
  mongo=(mongosh --host 127.0.0.1 --port 27017 --quiet)
  # A client through a forwarded port must not take this server for the final one.
  echo starting >"$own_folder/status"
  [[ "${init_scripts[*]} " != *'.js '* ]] || command -v mongosh >/dev/null ||
    fail "this machine has no mongosh for the init scripts. Install mongosh from npm, or mongodb-mongosh from MongoDB's packages"

  : >"$data_folder/$unfinished_mark"
  # The temporary server has only the settings of the storage, so it needs no login and joins no replica set.
  { echo '---' && sed -n '/^storage:/{p;:next;n;/^ /{p;b next};}' <<<"$resolved_config"; } >"$own_folder/mongod.yaml"
  grep -q storage: "$own_folder/mongod.yaml" || echo '{}' >>"$own_folder/mongod.yaml"
  trap '[ $? = 0 ] || tail -n 5 "$own_folder/mongod.log" >&2' EXIT
  start_temporary_server --config "$own_folder/mongod.yaml" --dbpath "$data_folder" --bind_ip "$own_folder/mongod.sock,127.0.0.1" \
    --unixSocketPrefix "$own_folder" --logpath "$own_folder/mongod.log"
  trap - EXIT
  [ -z "$MONGO_INITDB_ROOT_USERNAME" ] ||
    NODE_OPTIONS='' "$node" -e "$create_user" -- "$own_folder/mongod.sock" "$MONGO_INITDB_ROOT_USERNAME" "$MONGO_INITDB_ROOT_PASSWORD"
  export MONGO_INITDB_DATABASE=${MONGO_INITDB_DATABASE:-test}
  run_init_scripts
  stop_temporary_server TERM
  rm -f "$own_folder/status" "$data_folder/$unfinished_mark"
}

set_up() {
  if [ -n "$MONGO_INITDB_ROOT_USERNAME$MONGO_INITDB_ROOT_PASSWORD" ]; then
    [[ -n $MONGO_INITDB_ROOT_USERNAME && -n $MONGO_INITDB_ROOT_PASSWORD ]] ||
      fail "missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD': both must be specified for a user to be created"
    [[ " $* " == *' --auth '* ]] || extra_arguments+=(--auth)
  fi
  [[ $resolved_config == *bindIp* ]] || extra_arguments+=(--bind_ip_all)
  if [ -e "$data_folder/WiredTiger" ]; then
    report_unfinished_setup "$data_folder"
  elif [ -n "$MONGO_INITDB_ROOT_USERNAME${init_scripts[*]}" ]; then
    initialize
  fi
}
