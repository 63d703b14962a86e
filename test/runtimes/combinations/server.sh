#!/bin/sh
# A small database for BusyBox. It keeps the same data in each of its folders, and names each of its runs.
# usage: server.sh FOLDER...
# The variables are described in manifests.ts. Only a local program inherits LOCAL_RUNS from its machine.
set -eu
# The name is in the command line, where the test finds it without asking mockube.
case $1 in
run-*) run=$1 && shift ;;
*) exec sh "$0" "run-$(cut -c 1-8 /proc/sys/kernel/random/uuid)" "$@" ;;
esac
# A signal to the whole process tree also reaches the commands that this script runs, and they inherit this. It must
# follow the exec, because a shell cannot trap a signal that it has inherited as ignored.
trap '' HUP TERM

own=${LOCAL_RUNS:-/tmp}/$run
mkdir "$own"
cd "$own"

# Waiting for a pipe that stays empty starts no process, and a trap interrupts it.
mkfifo idle
exec 3<>idle
# shellcheck disable=SC3045 # BusyBox has this option.
pause() { read -r -t "$1" _ <&3 || true; }

[ -z "$DATABASE" ] || wget -q -O /dev/null "$DATABASE"
ip address >addresses
ls /dev/shm >shared-memory

# Like the entry points of real databases, this takes any existing folder for a complete one, and has no signal handler yet.
new=
for folder; do
  if mkdir "$folder" 2>/dev/null; then new="$new $folder"; fi
done
if [ -n "$new" ]; then
  echo initialising
  if [ "$FIRST_START" = sleeps ]; then
    sleep "$FIRST_START_SECONDS"
  else
    for row in $(seq $((FIRST_START_SECONDS * 10))); do
      for folder in $new; do echo "$row" >>"$folder/rows"; done
      /bin/sleep 0.1
    done
  fi
fi
for folder in $new; do
  cd "$folder"
  # A copy spends some time on this file, between the journal and the table.
  [ "${folder%/claim/main}" = "$folder" ] || dd if=/dev/urandom of=pages bs=1M count=8 2>/dev/null
  for file in $FILES; do
    case $file in
    sparse) truncate -s 32M sparse && echo end >>sparse ;;
    pipe) mkfifo -m 620 pipe ;;
    modes)
      mkdir -m 2750 modes
      echo secret >modes/file
      [ -n "${LOCAL_RUNS:-}" ] || chown 1001:1002 modes/file
      chmod 4510 modes/file
      ;;
    attribute) touch attribute ;;
    esac
  done
  touch account
done
cd "$own"
sleep "$RECOVERY_SECONDS"

is_stopping=
# shellcheck disable=SC2086 # It is a list.
trap 'is_stopping=yes' $STOP_SIGNALS

# From here on, it outlasts errors, so a run that has lost one folder goes on writing to the others.
set +e
# A write is acknowledged once it is in the table.
write() {
  for folder; do
    echo "$run" >>"$folder/journal"
    echo "$run" >>"$folder/table"
  done
}
write "$@"
echo "$run" >run
if [ -n "${MOCKUBE_ROOT:-}" ]; then
  # Without mounts, mockube cannot end a daemon that has left its process group.
  httpd -f -p "$PORT" &
else
  httpd -p "$PORT" || exit
fi
until [ -n "$is_stopping" ]; do
  write "$@"
  pause "$PAUSE_SECONDS"
done

trap '' TERM USR1
sleep "$SAVE_SECONDS"
for folder; do echo "$run" >>"$folder/saved"; done
