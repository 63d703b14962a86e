# shellcheck shell=sh
# Once cat has printed its status, it needs no more files. Ignoring SIGCHLD makes the kernel reap its orphans.
set -- cat /proc/self/status -
! env --ignore-signal=CHLD true 2>/dev/null || exec env --ignore-signal=CHLD "$@"
exec "$@"
