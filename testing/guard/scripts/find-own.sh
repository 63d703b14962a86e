# shellcheck shell=sh disable=SC2154 # folder.ts puts the settings before this text

# Prints the first file of a list that has one of the user's servers, so a copy of a kubeconfig counts too.
_mockube_find_own() (
  set -f
  IFS=: PATH=/usr/bin:/bin:$PATH
  for file in $1; do
    # Reading a pipe or the standard input would use it up.
    case $file in /dev/fd/* | /dev/stdin) continue ;; esac
    if [ -f "$file" ] && command grep -qsE -f "$_mockube_folder/servers" -- "$file"; then
      printf %s "$file"
      return 0
    fi
  done
  return 1
)
