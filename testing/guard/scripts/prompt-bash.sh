# shellcheck shell=bash disable=SC2154,SC2178,SC2128 # prompt-hook.ts puts the settings and prompt.sh before this text

# The redirections keep the hook out of the output of `set -x`. bash-preexec recognizes a hook that is a line of its own.
_mockube_call=$'{\n_mockube_before_prompt\n} >&2 2>/dev/null'

# A shell below this one is not kept on the cluster, so it must not inherit the mark.
_mockube_hide_prompt() {
  [ -z "$_mockube_mark" ] || export -n PS1
}

# Puts the hook after the user's. Since bash 5.1 it can be an element of its own, which `PROMPT_COMMAND=…` leaves alone.
_mockube_install() {
  local _mockube_index
  if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 501)); then
    PROMPT_COMMAND[0]=${PROMPT_COMMAND[0]-}
    for _mockube_index in "${!PROMPT_COMMAND[@]}"; do
      [ "${PROMPT_COMMAND[_mockube_index]}" != "$_mockube_call" ] || unset 'PROMPT_COMMAND[_mockube_index]'
    done
    PROMPT_COMMAND+=("$_mockube_call")
  elif [[ ${PROMPT_COMMAND-} != *"$_mockube_call" ]]; then
    PROMPT_COMMAND=${PROMPT_COMMAND-}
    PROMPT_COMMAND=${PROMPT_COMMAND//"$_mockube_call"/:}$'\n'$_mockube_call
  fi
  export -n PROMPT_COMMAND
  _mockube_hide_prompt
}

_mockube_before_prompt() {
  _mockube_install
  _mockube_update_prompt
  # bash-preexec expects its own hook to be the last, and would otherwise miss the user's next command.
  [ -z "${__bp_preexec_interactive_mode+set}" ] || __bp_preexec_interactive_mode=on
}

_mockube_start() {
  if ! (PROMPT_COMMAND='') 2>/dev/null; then
    printf '%s\n' "mockube: PROMPT_COMMAND is read-only, so nothing puts back KUBECONFIG if it changes in this shell" >&2
    return 0
  fi
  _mockube_put_back >/dev/null || :
  _mockube_install
  # A file that the user sources, such as ~/.bashrc, can replace all hooks. bash runs this trap after each such file.
  [ -n "$(trap -p RETURN)" ] || trap '{ _mockube_install; } 2>/dev/null' RETURN
}
# Otherwise the function would neither see the user's trap nor leave its own behind.
declare -ft _mockube_start
