# shellcheck shell=bash
# healthcheck.sh of the MariaDB image, which probes call. It handles its arguments in order: each is a setting for the
# later tests, or a test. Sources: mariadb.com/kb/en/using-healthcheck-sh, and runs of the image's script.

mockube_health_login=.my-healthcheck.cnf
declare -A mockube_health=([datadir]=/var/lib/mysql)

mockube::health::run_client() {
  local name folder flags=() login=${mockube_health[defaults-extra-file]}
  if [[ ! -v mockube_health[defaults-extra-file] ]]; then
    for folder in /var/lib/mysql "${mockube_health[datadir]}"; do
      [ ! -f "$folder/$mockube_health_login" ] || login=$folder/$mockube_health_login
    done
  fi
  [ -z "${mockube_health[no-defaults]}" ] || flags+=(--no-defaults)
  for name in defaults-file defaults-group-suffix; do
    [ -z "${mockube_health[$name]}" ] || flags+=("--$name=${mockube_health[$name]}")
  done
  mariadb "${flags[@]}" ${login:+"--defaults-extra-file=$login"} --batch "$@"
}

mockube::health::query() { mockube::health::run_client --protocol=socket --skip-column-names --execute "$1"; }
mockube::health::status() { mockube::health::query "SHOW GLOBAL STATUS LIKE '$1'" | cut -f 2; }

# The temporary server of a first start has no TCP. A server that refuses the login over TCP is listening.
mockube::health::accepts_tcp() {
  local answer
  if answer=$(mockube::health::query 'SELECT @@skip_networking'); then
    [ "$answer" = 0 ]
    return
  fi
  answer=$(mockube::health::run_client --protocol=tcp --host=localhost --execute 'DO 0' 2>&1) && return
  grep -qE '^ERROR (1[0-9]{3} \(28000\)|1226|1820|4151)' <<<"$answer"
}

# mockube::health::is_within SECONDS LIMIT
mockube::health::is_within() { [[ -z $2 ]] || [[ $1 != NULL && $1 -le $2 ]]; }

mockube::health::replicates() {
  local rows field value statement='SHOW ALL REPLICAS STATUS'
  local max_lag=${mockube_health[replication_seconds_behind_master]} max_delay=${mockube_health[replication_sql_remaining_delay]}
  [ -n "${mockube_health[replication_all]}" ] || statement="SHOW REPLICA $(mockube::quote_text "${mockube_health[replication_name]}") STATUS"
  rows=$(mockube::health::run_client --protocol=socket --vertical --execute "$statement") || return
  while read -r field value; do
    case $field in
      Slave_IO_Running:) [[ $value != No || -z ${mockube_health[replication_io]}$max_lag$max_delay ]] ;;
      Slave_SQL_Running:) [[ $value != No || -z ${mockube_health[replication_sql]} ]] ;;
      Seconds_Behind_Master:) mockube::health::is_within "$value" "$max_lag" ;;
      SQL_Remaining_Delay:) mockube::health::is_within "${value/NULL/0}" "$max_delay" ;;
    esac || return
  done <<<"$rows"
}

# mariadb-upgrade locks this file while it runs.
mockube::health::is_upgraded() {
  local file
  for file in "${mockube_health[datadir]}"/{mysql,mariadb}_upgrade_info; do
    [ ! -r "$file" ] || flock --nonblock "$file" true || return
  done
}

mockube::health::passes() {
  case $1 in
    connect) mockube::health::accepts_tcp && mockube_health[no-connect]=1 ;;
    innodb_initialized) [[ $(mockube::health::query "SELECT support FROM information_schema.engines WHERE engine = 'InnoDB'") =~ ^(DEFAULT|YES)$ ]] ;;
    innodb_buffer_pool_loaded) [[ $(mockube::health::status Innodb_buffer_pool_load_status) == *'load completed'* ]] ;;
    galera_online) [ "$(mockube::health::status wsrep_local_state)" = 4 ] ;;
    galera_ready) [ "$(mockube::health::status wsrep_ready)" = ON ] ;;
    replication) mockube::health::replicates ;;
    mariadbupgrade) mockube::health::is_upgraded ;;
    *) mockube::fail "healthcheck unknown option or test '$1'" ;;
  esac
}

# mockube::health::set NAME VALUE: some settings cancel others
mockube::health::set() {
  case $1 in
    no-defaults) mockube_health+=([defaults-file]='' [defaults-extra-file]='' [defaults-group-suffix]='') ;;
    defaults-*) mockube_health[no-defaults]= ;;
    replication_name) mockube_health[replication_all]= ;;
  esac
  mockube_health[$1]=$2
}

mockube::run_tool() {
  local name
  shift
  [ $# -gt 0 ] || mockube::fail 'At least one argument required'
  while [ $# -gt 0 ]; do
    [[ $1 == --* ]] || mockube::fail "Unknown healthcheck option $1"
    name=${1#--}
    shift
    case $name in
      su) mockube::exec_as_server "$0" "${@:2}" ;;
      su-mysql | su=*) mockube::exec_as_server "$0" "$@" ;;
      datadir=* | defaults-*=* | replication_*=*) mockube::health::set "${name%%=*}" "${name#*=}" ;;
      no-connect | no-defaults) mockube::health::set "$name" 1 ;;
      datadir | defaults-* | replication_*)
        if [[ $# -gt 0 && $1 != --* ]]; then
          mockube::health::set "$name" "$1"
          shift
        else
          mockube::health::set "$name" 1
        fi
        ;;
      *) mockube::health::passes "$name" || mockube::fail "healthcheck $name failed" ;;
    esac
  done
  # No other test tells the temporary server from the real one.
  [ -n "${mockube_health[no-connect]}" ] || [ "$(mockube::health::query 'SELECT @@skip_networking')" = 0 ]
}
