# shellcheck shell=sh
# Ends the script of a holder that is process 1. The kernel reaps the orphans of a process that ignores SIGCHLD. A blocked
# signal stays pending, which later shows that somebody has signalled every process.
! env --ignore-signal=CHLD --block-signal=HUP,TERM true 2>/dev/null || exec env --ignore-signal=CHLD --block-signal=HUP,TERM cat
! env --ignore-signal=CHLD true 2>/dev/null || exec env --ignore-signal=CHLD cat
read -r _
