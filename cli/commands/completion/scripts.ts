/**
 * Shell completion scripts. They get their candidates from `mockube __complete`, so they need no update when commands
 * change. That command prints one candidate per line, followed by a tab and its description. If it prints nothing, the
 * shell completes file names.
 */

/** The bash script. It works with macOS's bash 3.2, and without the bash-completion package. */
const BASH = `_mockube() {
  local word words=()
  # bash 4 splits --flag=value into three words. bash 3 does not, but also replaces only the value.
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD}"; do [[ $word == = ]] || words+=("$word"); done
  [[ \${COMP_WORDS[COMP_CWORD]} != = ]] || words+=("")
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    [[ -z $word ]] || COMPREPLY+=("\${word#--*=}")
  done <<<"$(mockube __complete "\${words[@]}" 2>/dev/null)"
}
complete -o default -F _mockube mockube
`;

const ZSH = `#compdef mockube
_mockube() {
  local -a candidates
  candidates=(\${(f)"$(mockube __complete "\${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"})
  if (( $#candidates )); then
    candidates=("\${(@)candidates/$'\\t'/:}")
    _describe mockube candidates
  else
    compset -P '--[^=]#='
    _files
  fi
}
# as a file in $fpath, this script is itself the completion function
if [[ $funcstack[1] == _mockube ]]; then _mockube; else compdef _mockube mockube; fi
`;

const FISH = `function __mockube_complete
    set -l words (commandline -opc)
    set -e words[1]
    set -l current (commandline -ct)
    set -l candidates (mockube __complete $words "$current" 2>/dev/null)
    if set -q candidates[1]
        printf '%s\\n' $candidates
    else
        set -l flag (string match -r -- '^--[^=]*=' "$current")
        printf '%s\\n' "$flag"(__fish_complete_path (string replace -r -- '^--[^=]*=' '' "$current"))
    end
end
complete -c mockube -f -a '(__mockube_complete)'
`;

export const COMPLETION_SCRIPTS = { bash: BASH, zsh: ZSH, fish: FISH } as const;
