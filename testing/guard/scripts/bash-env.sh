# shellcheck shell=bash disable=SC2154 # folder.ts puts the settings and find-own.sh before this text

# bash reads this file after the profile, and before any script. It must work in macOS's bash 3.2.

_mockube_before_users_file() {
  _mockube_before=("${KUBECONFIG-}" "${KUBE_CONFIG_PATH-}" "${PATH-}")
  # bash expands the value of BASH_ENV as if it were in double quotes, and then a leading tilde.
  eval "_mockube_file=\"${MOCKUBE_USER_BASH_ENV-}\""
  case $_mockube_file in \~/*) _mockube_file=$HOME/${_mockube_file#*/} ;; [!/]*) _mockube_file=./$_mockube_file ;; esac
}

# KUBE_CONFIG_PATH names the cluster of the running test, and few profiles set it.
_mockube_restore_kubeconfig() {
  [ "${KUBECONFIG-}" = "${_mockube_before[0]}" ] || export KUBECONFIG=${_mockube_before[0]:-$_mockube_kubeconfig}
  [ "${KUBE_CONFIG_PATH-}" = "${_mockube_before[1]}" ] || export KUBE_CONFIG_PATH=${_mockube_before[1]:-$_mockube_kubeconfig}
  shopt -q login_shell || return 0
  if _mockube_find_own "${KUBE_CONFIG_PATH-}" >/dev/null; then export KUBE_CONFIG_PATH=$_mockube_kubeconfig; fi
  if _mockube_find_own "${KUBECONFIG-}" >/dev/null; then export KUBECONFIG=${KUBE_CONFIG_PATH:-$_mockube_kubeconfig}; fi
}

# A shim takes itself off the PATH before it runs its program, which may be a script. Only a login shell brings it back.
_mockube_restore_shims() {
  local shim
  for shim in "${_mockube_shims[@]}"; do
    shopt -q login_shell || [[ ${PATH-} != "${_mockube_before[2]}" && :${_mockube_before[2]}: == *":${shim%/*}:"* ]] || continue
    type -P "${shim##*/}" >/dev/null || continue
    [[ :$PATH: == *":$_mockube_run:"* ]] || PATH=$_mockube_run:$PATH
    PATH=${shim%/*}:$PATH
  done
}

# Hides a preload from a script that would behave differently because its variable is set. See preloads.ts.
_mockube_hide_preload() {
  local name=$1 value=$2 pattern=$3 script=${BASH_EXECUTION_STRING-}
  [ "${!name-}" = "$value" ] || return 0
  if [[ -z $script && $0 != /dev/* && -f $0 ]]; then read -r -d '' -n 262144 script <"$0" || :; fi
  if [[ $script =~ $pattern ]]; then unset "$name"; fi
}

_mockube_clean_up() {
  unset "${!_mockube_@}"
  unset -f _mockube_{find_own,before_users_file,restore_kubeconfig,restore_shims,hide_preload,clean_up}
}

# The redirections keep these lines out of the output of `bash -x`.
{ _mockube_before_users_file; } 2>/dev/null
# shellcheck disable=SC1090
if { [ -f "$_mockube_file" ]; } 2>/dev/null; then . "$_mockube_file"; fi
{
  if [ "${MOCKUBE_OWN_CLUSTER-}" != allow ]; then
    _mockube_restore_kubeconfig
    _mockube_restore_shims
  fi
  _mockube_hide_preload NODE_OPTIONS "$_mockube_node_options" "$_mockube_node_conflict"
  _mockube_hide_preload PYTHONPATH "$_mockube_folder/python" "$_mockube_python_conflict"
  # The argument restores $_, which a script can compare with $0 to tell whether it was sourced.
  _mockube_clean_up "$_mockube_last_word"
} 2>/dev/null
