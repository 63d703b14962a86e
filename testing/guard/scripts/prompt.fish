# What fish does before each prompt, as prompt.sh does for bash and zsh. prompt-hook.ts puts the settings before this text.

# A global variable hides a universal one, which must not be erased because it is saved.
function _mockube_keep_variable --argument-names _mockube_name _mockube_value
    if test "$$_mockube_name" != "$_mockube_value"
        set -ga _mockube_changed $_mockube_name
    else if test -z "$_mockube_value"
        return
    end
    set -gx $_mockube_name $_mockube_value
end

function _mockube_keep_folder --argument-names folder
    contains -- $folder $PATH; or set -gx PATH $folder $PATH
end

function _mockube_keep_shim --argument-names shim
    set -l parts (string split --right --max 1 / $shim)
    set -l first (command -s $parts[2])
    if test -z "$first"; or test "$first" = $shim; or not test -x $shim
        return
    end
    set -l others
    for folder in $PATH
        test $folder = $parts[1]; or set -a others $folder
    end
    set -gx PATH $parts[1] $others
    contains 'the shims' $_mockube_changed; or set -ga _mockube_changed 'the shims'
end

function _mockube_keep_kubectl
    if functions -q kubectl
        functions -e kubectl
        set -ga _mockube_changed kubectl
    end
    if functions -q k; and not functions k | string match -qr '^\s*kubectl\s'
        alias k=kubectl
        set -ga _mockube_changed k
    end
end

function _mockube_put_back
    set -g _mockube_changed
    test "$MOCKUBE_OWN_CLUSTER" = allow; or _mockube_keep_all
end

# The prompt may already have the mark, because a virtual environment's function calls the one that it has replaced.
function _mockube_add_mark
    read --local --null text
    if test "$MOCKUBE_OWN_CLUSTER" != allow; and not string match -q -- "*$_mockube_mark*" "$text"
        printf %s $_mockube_mark
    end
    printf %s "$text"
end

# The user's function comes first in the pipeline, so that it sees the last command's status.
function _mockube_wrap_prompt
    if test -z "$_mockube_mark"; or not functions -q fish_prompt; or functions fish_prompt | string match -q '*| _mockube_add_mark*'
        return
    end
    set -g _mockube_prompts (math 0$_mockube_prompts + 1)
    functions --copy fish_prompt _mockube_prompt_$_mockube_prompts
    eval "function fish_prompt; _mockube_prompt_$_mockube_prompts \$argv | _mockube_add_mark; end"
end

# fish runs handlers in the order of their definitions, so this one is defined again after each command.
function _mockube_install --on-event fish_postexec
    function _mockube_before_prompt --on-event fish_prompt
        _mockube_put_back
        if set -q _mockube_changed[1]
            set -l changed (string join ', ' $_mockube_changed)
            echo "mockube: put back $changed, so that the next command reaches the temporary cluster. To allow changes, export MOCKUBE_OWN_CLUSTER=allow" >&2
        end
        _mockube_wrap_prompt
    end
end

_mockube_put_back
_mockube_install
