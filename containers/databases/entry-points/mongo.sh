# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Source of the variables and their defaults: the page of the mongo image on Docker Hub.

# Creates the root user, for `node -e`. Neither Debian nor conda-forge has mongosh. The arguments are the name and the
# password. Sources: OP_MSG in MongoDB's manual, and bsonspec.org.
# shellcheck disable=SC2016
mockube_create_user='const [createUser, pwd] = process.argv.slice(1);
const int32 = (value) => Buffer.from(Int32Array.of(value).buffer);
const sized = (...parts) => Buffer.concat([int32(4 + Buffer.concat(parts).length), ...parts]);
const text = (value) => Buffer.from(value + "\0");
const field = ([name, value]) => typeof value === "string"
  ? [text("\x02" + name), int32(text(value).length), text(value)]
  : [text("\x04" + name), document(value)];
const document = (value) => sized(...Object.entries(value).flatMap(field), text(""));
const command = document({ createUser, pwd, roles: ["root"], $db: "admin" });
const client = require("node:net").connect(27017, "127.0.0.1");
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

# The image runs its clients and mongos as the server's user too.
mockube::run_command() {
  [[ $1 != mongo* ]] || mockube::exec_as_server "$@"
  exec "$@"
}

file_env() { mockube::read_variable "$@"; }
_js_escape() { NODE_OPTIONS='' "$mockube_node" -p 'JSON.stringify(process.argv[1])' -- "$1"; }

# This image sources a script even if it is executable.
mockube::run_shell_script() {
  mockube::announce running "$f"
  # shellcheck disable=SC1090
  . "$f"
}

mockube::load_file() {
  if [[ $1 == *.js ]]; then
    mockube::announce running "$1"
    mockube::require_readable "$1"
    "${mongo[@]}" "$MONGO_INITDB_DATABASE" "$1"
  else
    mockube::announce ignoring "$1"
  fi
}

# mockube::has_option NAME ARGUMENT…
mockube::has_option() {
  local word
  for word in "${@:2}"; do
    [ "${word%%=*}" != "$1" ] || return 0
  done
  return 1
}

# Prints the settings of the file that the image's entry point reads: only one in YAML, and only after the long option.
mockube::print_config_file() {
  local word previous='' file='' first_setting
  for word; do
    [ "$previous" != --config ] || file=$word
    [[ $word != --config=* ]] || file=${word#*=}
    previous=$word
  done
  [ -s "$file" ] || return 0
  first_setting=$(grep -m 1 '^[[:space:]]*[^#[:space:]]' "$file") || return 0
  [[ $first_setting =~ ^[^:]*= ]] || "$mockube_server" --config "$file" --outputConfig
}

# The temporary server needs no login, and listens only on the default port of the loopback address.
mockube::choose_temporary_arguments() {
  local replaced=' --bind_ip --port --keyFile --tlsMode --logpath --pidfilepath ' tls_mode=disabled
  ! mockube::has_option --tlsCertificateKeyFile "$@" || tls_mode=allowTLS
  mockube_temporary_arguments=(--bind_ip 127.0.0.1 --port 27017 --tlsMode "$tls_mode" --logpath "$mockube_own_folder/mongod.log")
  # Only a server outside a replica set can store the root user before the set is initiated.
  [ -z "$MONGO_INITDB_ROOT_USERNAME" ] || replaced+='--replSet '
  if [ -n "$mockube_file_config" ]; then
    local sections
    # The output also has log lines in JSON.
    sections=$(awk '/^[^ ]/ { is_kept = !/^[{]|^(config|net|outputConfig|processManagement|replication|security|systemLog):/ } is_kept' <<<"$mockube_file_config")
    printf '%s\n' "${sections:-"{}"}" >"$mockube_own_folder/mongod.yaml"
    mockube_temporary_arguments+=(--config "$mockube_own_folder/mongod.yaml")
    replaced+='--config '
  fi
  while [ $# -gt 0 ]; do
    if [[ $replaced == *" ${1%%=*} "* ]]; then
      [[ $1 == *=* ]] || shift
    elif [[ ! $1 =~ ^--(auth|bind_ip_all|fork)$ ]]; then
      mockube_temporary_arguments+=("$1")
    fi
    shift
  done
}

# shellcheck disable=SC2034 # Sourced scripts use these variables of the image's entry point.
mockube::define_script_variables() {
  originalArgOne=mongod
  mongoShell=mongosh
  mongo=(mongosh --host 127.0.0.1 --port 27017 --quiet)
  dbPath=$mockube_data_folder
  TMPDIR=${TMPDIR:-/tmp}
  [ -z "$MONGO_INITDB_ROOT_USERNAME" ] || rootAuthDatabase='admin'
  export MONGO_INITDB_DATABASE=${MONGO_INITDB_DATABASE:-test}
}

# As in the image, the container ends with the server's exit code. A server that rejects its options writes no log.
mockube::report_failed_start() {
  ! kill -0 "$mockube_temporary_server" 2>/dev/null || return 0
  [ ! -e "$mockube_own_folder/mongod.log" ] || tail -n 5 "$mockube_own_folder/mongod.log" >&2
  wait "$mockube_temporary_server" || exit $?
}

mockube::initialize() {
  # A client through a forwarded port must not take this server for the final one.
  echo starting >"$mockube_own_folder/status"
  [[ "${mockube_init_scripts[*]} " != *'.js '* ]] || command -v mongosh >/dev/null ||
    mockube::fail "this machine has no mongosh for the init scripts. Install mongosh from npm, or mongodb-mongosh from MongoDB's packages"

  : >"$mockube_data_folder/$mockube_unfinished_mark"
  mockube::choose_temporary_arguments "$@"
  trap mockube::report_failed_start EXIT
  mockube::start_temporary_server "${mockube_temporary_arguments[@]}"
  trap - EXIT
  # A script's `wait` must not wait for the server.
  disown "$mockube_temporary_server"
  [ -z "$MONGO_INITDB_ROOT_USERNAME" ] ||
    NODE_OPTIONS='' "$mockube_node" -e "$mockube_create_user" -- "$MONGO_INITDB_ROOT_USERNAME" "$MONGO_INITDB_ROOT_PASSWORD"
  mockube::define_script_variables
  set -Eu
  mockube::run_init_scripts
  set +u
  kill "$mockube_temporary_server"
  while kill -0 "$mockube_temporary_server" 2>/dev/null; do sleep 0.02; done
  echo "MongoDB init process complete; ready for start up."
  rm -f "$mockube_own_folder/status" "$mockube_data_folder/$mockube_unfinished_mark"
}

# With any of these in the data folder, even a volume for the journal, the image skips the first start.
mockube::has_data() {
  local name
  for name in WiredTiger journal local.0 storage.bson; do
    [ ! -e "$mockube_data_folder/$name" ] || return 0
  done
  return 1
}

mockube::set_up() {
  mockube::read_variable MONGO_INITDB_ROOT_USERNAME
  mockube::read_variable MONGO_INITDB_ROOT_PASSWORD
  if [ -n "$MONGO_INITDB_ROOT_USERNAME$MONGO_INITDB_ROOT_PASSWORD" ]; then
    [[ -n $MONGO_INITDB_ROOT_USERNAME && -n $MONGO_INITDB_ROOT_PASSWORD ]] ||
      mockube::fail "missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD': both must be specified for a user to be created"
    mockube::has_option --auth "$@" || mockube_extra_arguments+=(--auth)
  fi
  mockube_file_config=$(mockube::print_config_file "$@")
  mockube::has_option --bind_ip "$@" || mockube::has_option --bind_ip_all "$@" ||
    [[ $mockube_file_config =~ bindIp:|bindIpAll:\ true ]] || mockube_extra_arguments+=(--bind_ip_all)
  if mockube::has_data; then
    mockube::report_unfinished_setup "$mockube_data_folder"
  elif [[ -n $MONGO_INITDB_ROOT_USERNAME || "${mockube_init_scripts[*]} " =~ \.(sh|js)\  ]]; then
    mockube::initialize "$@"
  fi
  unset "${!MONGO_INITDB_@}"
}
