# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Source of the variables and their defaults: the page of the mongo image on Docker Hub.

# Creates the root user, for `node -e`. Neither Debian nor conda-forge has mongosh. The arguments are the socket, the name
# and the password. Sources: OP_MSG in MongoDB's manual, and bsonspec.org.
# shellcheck disable=SC2016
mockube_create_user='const [socket, createUser, pwd] = process.argv.slice(1);
const int32 = (value) => Buffer.from(Int32Array.of(value).buffer);
const sized = (...parts) => Buffer.concat([int32(4 + Buffer.concat(parts).length), ...parts]);
const text = (value) => Buffer.from(value + "\0");
const field = ([name, value]) => typeof value === "string"
  ? [text("\x02" + name), int32(text(value).length), text(value)]
  : [text("\x04" + name), document(value)];
const document = (value) => sized(...Object.entries(value).flatMap(field), text(""));
const command = document({ createUser, pwd, roles: ["root"], $db: "admin" });
const client = require("node:net").connect(socket);
client.write(sized(int32(1), int32(0), int32(2013), int32(0), text(""), command));
process.exitCode = 1;
client.once("data", (reply) => {
  const error = /\x02errmsg\0.{4}([^\0]*)/s.exec(reply.toString("latin1"));
  if (error) console.error(error[1]);
  else process.exitCode = 0;
  client.end();
});
'

mockube::check_data() {
  local written_by
  # The server merges its file and its arguments, and prints them as YAML with one key on each line.
  mockube_resolved_config=$("$mockube_server" "$@" --outputConfig) || exec "$mockube_server" "$@"
  mockube_data_folder=/data/db
  [[ ! $mockube_resolved_config =~ clusterRole:\ configsvr ]] || mockube_data_folder=/data/configdb
  [[ ! $mockube_resolved_config =~ dbPath:\ \"?([^\"$'\n']+) ]] || mockube_data_folder=${BASH_REMATCH[1]}
  [[ ! -e $mockube_data_folder/changes.json && ! -e $mockube_data_folder/replset.json ]] || mockube::refuse_simulated_data "$mockube_data_folder"

  # No file of the server names its release in plain text, so this script keeps a record.
  if [ -e "$mockube_data_folder/WiredTiger" ]; then
    written_by=$(cat "$mockube_data_folder/mockube-release" 2>/dev/null) || written_by="an unknown release"
    [ "$written_by" = "$mockube_product $mockube_series" ] || mockube::refuse_data "$mockube_data_folder" "$written_by"
  elif [ -w "$mockube_data_folder" ]; then
    echo "$mockube_product $mockube_series" >"$mockube_data_folder/mockube-release"
  fi
  # The server acknowledges a write while its journal is still in memory, where a fork would miss it.
  [[ $mockube_resolved_config == *configString:* ]] ||
    mockube_extra_arguments+=(--wiredTigerEngineConfigString 'transaction_sync=(enabled=true,method=none)')
}

mockube::is_ready() { grep -qi 'waiting for connections' "$mockube_own_folder/mongod.log"; }

mockube::load_file() {
  if [[ $1 == *.js ]]; then "${mongo[@]}" "$MONGO_INITDB_DATABASE" "$1"; else echo "docker-entrypoint.sh: ignoring $1"; fi
}

mockube::initialize() {
  mongo=(mongosh --host 127.0.0.1 --port 27017 --quiet)
  # A client through a forwarded port must not take this server for the final one.
  echo starting >"$mockube_own_folder/status"
  [[ "${mockube_init_scripts[*]} " != *'.js '* ]] || command -v mongosh >/dev/null ||
    mockube::fail "this machine has no mongosh for the init scripts. Install mongosh from npm, or mongodb-mongosh from MongoDB's packages"

  : >"$mockube_data_folder/$mockube_unfinished_mark"
  # The temporary server has only the settings of the storage, so it needs no login and joins no replica set.
  { echo '---' && sed -n '/^storage:/{p;:next;n;/^ /{p;b next};}' <<<"$mockube_resolved_config"; } >"$mockube_own_folder/mongod.yaml"
  grep -q storage: "$mockube_own_folder/mongod.yaml" || echo '{}' >>"$mockube_own_folder/mongod.yaml"
  trap '[ $? = 0 ] || tail -n 5 "$mockube_own_folder/mongod.log" >&2' EXIT
  mockube::start_temporary_server --config "$mockube_own_folder/mongod.yaml" --dbpath "$mockube_data_folder" --bind_ip "$mockube_own_folder/mongod.sock,127.0.0.1" \
    --unixSocketPrefix "$mockube_own_folder" --logpath "$mockube_own_folder/mongod.log"
  trap - EXIT
  [ -z "$MONGO_INITDB_ROOT_USERNAME" ] ||
    NODE_OPTIONS='' "$mockube_node" -e "$mockube_create_user" -- "$mockube_own_folder/mongod.sock" "$MONGO_INITDB_ROOT_USERNAME" "$MONGO_INITDB_ROOT_PASSWORD"
  export MONGO_INITDB_DATABASE=${MONGO_INITDB_DATABASE:-test}
  mockube::run_init_scripts
  mockube::stop_temporary_server TERM
  rm -f "$mockube_own_folder/status" "$mockube_data_folder/$mockube_unfinished_mark"
}

mockube::set_up() {
  if [ -n "$MONGO_INITDB_ROOT_USERNAME$MONGO_INITDB_ROOT_PASSWORD" ]; then
    [[ -n $MONGO_INITDB_ROOT_USERNAME && -n $MONGO_INITDB_ROOT_PASSWORD ]] ||
      mockube::fail "missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD': both must be specified for a user to be created"
    [[ " $* " == *' --auth '* ]] || mockube_extra_arguments+=(--auth)
  fi
  [[ $mockube_resolved_config == *bindIp* ]] || mockube_extra_arguments+=(--bind_ip_all)
  if [ -e "$mockube_data_folder/WiredTiger" ]; then
    mockube::report_unfinished_setup "$mockube_data_folder"
  elif [ -n "$MONGO_INITDB_ROOT_USERNAME${mockube_init_scripts[*]}" ]; then
    mockube::initialize
  fi
}
