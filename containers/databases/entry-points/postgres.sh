# shellcheck shell=bash
# shellcheck disable=SC2154 # scripts.ts assigns the settings.
# Source of the variables and their defaults: the page of the postgres image on Docker Hub.

mockube::check_data() {
  local folder=$PGDATA previous word written_by
  for word; do
    [ "$previous" != -D ] || folder=$word
    previous=$word
  done
  [ ! -e "$folder/$mockube_seed_file" ] || mockube::refuse_simulated_data "$folder"
  if [ -s "$folder/PG_VERSION" ]; then
    written_by=$(<"$folder/PG_VERSION")
    [ "$written_by" = "$mockube_series" ] || mockube::refuse_data "$folder" "$mockube_product $written_by"
  fi
  [ ! -L "$mockube_own_folder/status" ] || return 0
  # In the image, the server is process 1, so it knows that an earlier container's lock is stale. Here a probe may have that PID.
  rm -f "$folder/postmaster.pid"
  ln -s "$(realpath -m "$folder")/postmaster.pid" "$mockube_own_folder/status"
}

docker_process_sql() {
  PGHOST='' PGHOSTADDR='' psql --no-psqlrc --no-password --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" "$@"
}

mockube::is_ready() { PGHOST='' PGHOSTADDR='' pg_isready --username "$POSTGRES_USER" --dbname postgres; }

# Since version 18, the image keeps its data in a folder for each version, and refuses a volume at the earlier path.
mockube::refuse_old_layout() {
  local file found
  for file in "${mockube_mount_paths[@]}"; do
    [ "$file" != /var/lib/postgresql/data ] || found="$file (unused mount/volume)"
  done
  [[ $PGDATA == /var/lib/postgresql/[0-9]*/docker ]] || return 0
  for file in /var/lib/postgresql{,/data,/*/docker}/PG_VERSION; do
    [ ! -s "$file" ] || found=${file%/*}
  done
  [ -n "$found" ] || return 0
  printf %s "${mockube_old_layout_error/\%s/$found}" >&2
  exit 1
}

mockube::create_cluster() {
  local options=()
  eval "options=($POSTGRES_INITDB_ARGS)"
  [ -z "$POSTGRES_INITDB_WALDIR" ] || options+=(--waldir "$POSTGRES_INITDB_WALDIR")
  [ -z "$POSTGRES_PASSWORD" ] || options+=(--pwfile /dev/stdin)
  # initdb needs an empty folder, so the mark follows its first subfolder.
  local marking
  { until [ -d "$PGDATA/global" ]; do sleep 0.01; done && : >"$PGDATA/$mockube_unfinished_mark"; } &
  marking=$!
  initdb --username "$POSTGRES_USER" "${options[@]}" < <(printf '%s\n' "$POSTGRES_PASSWORD")
  kill "$marking" 2>/dev/null || true
  wait "$marking" || : >"$PGDATA/$mockube_unfinished_mark"
  # The image's template for this file has the setting.
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
  # With md5, the server also accepts a password that is stored for SCRAM, which became the default in version 14.
  local method=scram-sha-256
  [ "${mockube_series%.*}" -ge 14 ] || method=md5
  echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-$method}" >>"$PGDATA/pg_hba.conf"
}

mockube::set_up() {
  export POSTGRES_USER=${POSTGRES_USER:-postgres}
  export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}
  if [ -s "$PGDATA/PG_VERSION" ]; then
    # A pod's fsGroup makes the folder writable for the group, which the server refuses.
    chmod 00700 "$PGDATA" || true
    mockube::report_unfinished_setup "$PGDATA"
    echo "PostgreSQL Database directory appears to contain a database; Skipping initialization"
    return
  fi
  mockube::refuse_old_layout
  if [ -z "$POSTGRES_PASSWORD" ] && [ "$POSTGRES_HOST_AUTH_METHOD" != trust ]; then
    printf %s "$mockube_no_password_error" >&2
    exit 1
  fi
  mockube::create_cluster
  if [ "$POSTGRES_DB" != postgres ] || [ ${#mockube_init_scripts[@]} -gt 0 ]; then mockube::fill_cluster "$@"; fi
  rm -f "$PGDATA/$mockube_unfinished_mark"
}

mockube::fill_cluster() {
  local -x PGPASSWORD=${PGPASSWORD:-$POSTGRES_PASSWORD} PGUSER=${PGUSER:-$POSTGRES_USER}
  mockube::start_temporary_server "$@" -c listen_addresses= -p "${PGPORT:-5432}"
  printf '%s\n' "SELECT format('CREATE DATABASE %I', :'name') WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \\gexec" |
    docker_process_sql --dbname postgres --set "name=$POSTGRES_DB"
  mockube::run_init_scripts
  mockube::stop_temporary_server INT
}
