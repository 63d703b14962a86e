# prompt-hook.ts puts the settings and prompt.sh before this text.

# A shell below this one is not kept on the cluster, so it must not inherit the mark.
_mockube_hide_prompt() {
  typeset -g +x PS1 PROMPT prompt
}

# Each of the two lists brings back the other, which a file that the user sources may have replaced.
_mockube_install() {
  typeset -ga precmd_functions preexec_functions
  (( ${precmd_functions[(I)_mockube_schedule]} )) || precmd_functions+=(_mockube_schedule)
  (( ${preexec_functions[(I)_mockube_schedule]} )) || preexec_functions+=(_mockube_schedule)
}

# zsh runs a scheduled command after all hooks, whatever their order is, and before it shows the prompt.
_mockube_schedule() {
  emulate -L zsh
  (( ${zsh_scheduled_events[(I)*:_mockube_before_prompt*]} )) || sched +0 '_mockube_before_prompt && :'
}

_mockube_before_prompt() {
  # The prompt may show the last command's exit code.
  local _mockube_status=$?
  emulate -L zsh
  _mockube_install
  _mockube_update_prompt >&2
  return $_mockube_status
}

_mockube_start() {
  emulate -L zsh
  zmodload zsh/sched
  _mockube_put_back >/dev/null
  _mockube_install
}
