# shellcheck shell=sh
# shellcheck disable=SC2086 # The variables are lists of PIDs.
# Reads a line with the PID and an optional process group, and exits if a second line arrives.
# If its input closes instead, mockube has died. The script then sends SIGTERM, and SIGKILL after the kubelet's minimum
# grace period. Each process gets SIGTERM only once, because a second one often aborts a graceful shutdown. Last, it
# removes the temporary folder, which has copies of Secrets. The variable `id` has the value of the process's mark.
trap '' HUP TERM
# A new process keeps the input open until its exec. So if no line arrives, it either has the mark or does not exist.
read -r pid group || pid=$(grep -l "MOCKUBE_WATCHDOG=${id:?}" /proc/[0-9]*/environ | cut -d/ -f3)
read -r _ && exit
tree() {
  echo "$1"
  for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do tree "$child"; done
}
pids=$(for each in $pid; do tree "$each"; done)
kill -s TERM -- ${group:-$pids}
is_running() {
  for each in $group $pids; do kill -s 0 -- "$each" && return; done
}
wait_tenths() {
  left=$1
  while [ $((left -= 1)) -ge 0 ] && is_running; do sleep 0.1; done
}
wait_tenths 20
kill -s KILL -- $group $pids
wait_tenths 10
[ -z "$MOCKUBE_WATCHED_FOLDER" ] || { chmod -R u+rwX "$MOCKUBE_WATCHED_FOLDER"; rm -rf "$MOCKUBE_WATCHED_FOLDER"; }
