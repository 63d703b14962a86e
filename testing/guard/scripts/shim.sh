# shellcheck shell=sh disable=SC2154,SC2030,SC2031,SC3013,SC3067 # shims.ts puts the settings before this text; every sh has -ef and -O

# mockube puts this script before kubectl, helm, terraform, tofu or env on the PATH. During a run, it keeps the program
# away from your own cluster. Otherwise it only starts the program, because a link or a script may have recorded its path.
# Its variables have a prefix or are in a subshell, because the program would inherit a change of an exported one.

# Another user could create the folder of a run that has ended.
_mockube_try_run() {
  if [ -z "$_mockube_checks" ] && [ -O "$1/checks" ]; then _mockube_checks=$1/checks; fi
}

# A parent can find this script on its own PATH, and then start it without any of the run's variables.
_mockube_folder_of_parent() (
  PATH=/usr/bin:/bin:$PATH
  tr '\0' '\n' <"/proc/$PPID/environ" | sed -n 's/^MOCKUBE_GUARD_FOLDER=//p'
) 2>/dev/null

# Whether a file is a shim, a copy of one, or a script that starts one.
_mockube_leads_to_shim() (
  PATH=/usr/bin:/bin:$PATH
  head -c 4096 "$1" | LC_ALL=C grep -qF /.mockube-shims/
)

# Prints the program that this script stood for when it was written or, if that is gone, another one from the PATH.
_mockube_find_real() (
  file=$_mockube_real rest=$PATH:
  while [ ! -f "$file" ] || [ ! -x "$file" ] || _mockube_leads_to_shim "$file"; do
    [ -n "$rest" ] || return 1
    folder=${rest%%:*} rest=${rest#*:}
    file=${folder:-.}/$_mockube_program
  done
  printf %s "$file"
)

_mockube_checks='' _mockube_first='' _mockube_next='' _mockube_others='' _mockube_rest=$PATH:
[ -z "$MOCKUBE_GUARD_FOLDER" ] || _mockube_try_run "$MOCKUBE_GUARD_FOLDER/mockube-run"
while [ -n "$_mockube_rest" ]; do
  _mockube_entry=${_mockube_rest%%:*} _mockube_rest=${_mockube_rest#*:}
  case $_mockube_entry in /*/mockube-run) _mockube_try_run "$_mockube_entry" ;; esac
  _mockube_file=${_mockube_entry:-.}/$_mockube_program
  if [ -f "$_mockube_file" ] && [ -x "$_mockube_file" ]; then
    _mockube_first=${_mockube_first:-$_mockube_file}
    [ "$_mockube_file" -ef "$0" ] || _mockube_next=${_mockube_next:-$_mockube_file}
  fi
  # A version manager that searches the PATH again must not come back here.
  [ "$_mockube_entry" = "$_mockube_own_folder" ] || _mockube_others=$_mockube_others$_mockube_entry:
done
if [ -z "$_mockube_checks" ]; then
  _mockube_entry=$(_mockube_folder_of_parent)
  [ -z "$_mockube_entry" ] || _mockube_try_run "$_mockube_entry/mockube-run"
fi

# shellcheck disable=SC1090
[ -z "$_mockube_checks" ] || . "$_mockube_checks"

PATH=${_mockube_others%:}
# During a run, the PATH may have gained another version of the program, which this script then hides.
if [ -z "$_mockube_checks" ] || [ -z "$_mockube_next" ] || ! [ "$_mockube_first" -ef "$0" ]; then
  _mockube_next=$(_mockube_find_real)
fi
if [ -z "$_mockube_next" ]; then
  printf '%s\n' "mockube: $0 only starts $_mockube_program, which is not installed" >&2
  exit 127
fi
# A program may print the name by which it was started.
[ "$(command -v "$_mockube_program")" != "$_mockube_next" ] || _mockube_next=$_mockube_program
exec "$_mockube_next" "$@"
