# shellcheck shell=bash disable=SC2154 # prompt-hook.ts puts the settings before this text

# What bash and zsh do before each prompt. It must work in bash 3.2, and with any options of the user's, such as set -eu.

# An empty value stands for a variable that must not be set.
_mockube_keep_variable() {
  local _mockube_value
  eval "_mockube_value=\${$1-}"
  if [ "$_mockube_value" != "$2" ]; then
    # Assigning to a read-only variable would end the hook.
    if ! (export "$1=$2") 2>/dev/null; then
      _mockube_stuck="$_mockube_stuck, $1"
      return 0
    fi
    _mockube_changed="$_mockube_changed, $1"
    unset "$1"
    [ -z "$2" ] || export "$1=$2"
  fi
  [ -z "$2" ] || export "${1?}"
}

_mockube_keep_folder() {
  case :${PATH-}: in *":$1:"*) ;; *) export PATH="$1${PATH:+:$PATH}" ;; esac
}

# Puts a shim first if the PATH leads to its program without it. Any other order of the PATH is the user's.
_mockube_keep_shim() {
  local _mockube_rest="${PATH-}:" _mockube_entry _mockube_first='' _mockube_others=''
  while [ -n "$_mockube_rest" ]; do
    _mockube_entry=${_mockube_rest%%:*} _mockube_rest=${_mockube_rest#*:}
    if [ -z "$_mockube_first" ] && [ -f "${_mockube_entry:-.}/${1##*/}" ] && [ -x "${_mockube_entry:-.}/${1##*/}" ]; then
      [ "$_mockube_entry" != "${1%/*}" ] || return 0
      _mockube_first=${_mockube_entry:-.}
    fi
    [ "$_mockube_entry" = "${1%/*}" ] || _mockube_others=$_mockube_others:$_mockube_entry
  done
  [ -n "$_mockube_first" ] && [ -x "$1" ] || return 0
  export PATH="${1%/*}$_mockube_others"
  case $_mockube_changed in *"the shims"*) ;; *) _mockube_changed="$_mockube_changed, the shims" ;; esac
}

# An alias can lead to another cluster, as `microk8s kubectl` does. One that only adds flags to kubectl meets the shim.
_mockube_keep_kubectl() {
  if alias kubectl >/dev/null 2>&1 || typeset -f kubectl >/dev/null; then
    unalias kubectl 2>/dev/null || :
    unset -f kubectl 2>/dev/null || :
    _mockube_changed="$_mockube_changed, kubectl"
  fi
  alias k >/dev/null 2>&1 || return 0
  case "$(alias k) " in *"k=kubectl " | *"k='kubectl"[\ \']*) return 0 ;; esac
  alias k=kubectl
  _mockube_changed="$_mockube_changed, k"
}

# Returns whether the shell is on its cluster, and prints a line if it was not.
_mockube_put_back() {
  local _mockube_changed='' _mockube_stuck=''
  [ "${MOCKUBE_OWN_CLUSTER-}" != allow ] || return 1
  _mockube_keep_all
  if [ -n "$_mockube_stuck" ]; then
    printf '%s\n' "mockube: this shell has left its cluster, and cannot put back what is read-only: ${_mockube_stuck#, }"
    return 1
  fi
  [ -z "$_mockube_changed" ] ||
    printf '%s\n' "mockube: put back ${_mockube_changed#, }, so that the next command reaches the temporary cluster. To allow changes, export MOCKUBE_OWN_CLUSTER=allow"
}

_mockube_update_prompt() {
  local _mockube_shown=''
  if _mockube_put_back; then _mockube_shown=$_mockube_mark; fi
  [ -n "$_mockube_mark" ] || return 0
  PS1=${PS1-}
  PS1=$_mockube_shown${PS1//"$_mockube_mark"/}
  _mockube_hide_prompt
}
