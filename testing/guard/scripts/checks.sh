# shellcheck shell=sh disable=SC2154,SC2030,SC2031,SC2016 # folder.ts puts the settings and find-own.sh before this text

# The checks of one run, which shim.sh reads with its arguments and its `_mockube_program`. The variables have a prefix or
# are in a subshell, because the program would inherit a change of an exported one.

# Whether a command of kubectl or helm neither contacts a cluster nor changes a kubeconfig.
_mockube_is_offline() (
  while :; do
    case $1 in
      --kubeconfig | --context | --kube-context | --namespace | -n) shift && [ $# -gt 0 ] && shift ;;
      --*=*) shift ;;
      *) break ;;
    esac
  done
  case "$_mockube_program $* " in
    *" -- "*) return 1 ;;
    *" --help " | *" -h " | "$_mockube_program  " | "$_mockube_program help "* | "$_mockube_program completion "*) return 0 ;;
  esac
  for word; do
    case "$_mockube_program $1 $word" in
      "helm template --dry-run=client" | "helm template --dry-run=true" | "kubectl version --client=true") ;;
      # Helm 3 also connects with --dry-run=none and --dry-run=false.
      "helm template --validate"* | "helm template --dry-run="* | "kubectl version --client="*) return 1 ;;
    esac
  done
  case "$_mockube_program $* " in
    "kubectl version"*" --client"* | "kubectl config view "* | "kubectl config get-"* | "kubectl config current-context "*) return 0 ;;
  esac
  case "$_mockube_program $1" in
    "kubectl kustomize" | "kubectl options" | "kubectl plugin") ;;
    "helm create" | "helm dep" | "helm dependency" | "helm env" | "helm lint" | "helm package" | "helm plugin" | "helm pull") ;;
    "helm push" | "helm registry" | "helm repo" | "helm search" | "helm show" | "helm template" | "helm verify" | "helm version") ;;
    *) return 1 ;;
  esac
)

# Prints the kubeconfig of the user that kubectl or helm would use.
_mockube_check_client() (
  flag='' previous=''
  for word; do
    [ "$previous" != --kubeconfig ] || flag=$word
    case $word in --) break ;; --kubeconfig=*) flag=${word#*=} ;; esac
    previous=$word
  done
  _mockube_find_own "${flag:-${KUBECONFIG:-$HOME/.kube/config}}" && ! _mockube_is_offline "$@"
)

# Prints the kubeconfig of the user that Terraform would use. A provider's config_path takes precedence over
# KUBE_CONFIG_PATH, and is usually ~/.kube/config.
_mockube_check_terraform() (
  case $1 in -chdir=*) CDPATH='' cd -- "${1#*=}" 2>/dev/null && shift ;; esac
  case $1 in plan | apply | destroy | test | import | refresh | console) ;; *) return 1 ;; esac
  _mockube_find_own "$KUBECONFIG:$KUBE_CONFIG_PATH:$KUBE_CONFIG_PATHS" && return
  PATH=/usr/bin:/bin:$PATH
  own=$(_mockube_find_own "$HOME/.kube/config") || return 1
  inputs=$(printf '%s\n' "$@" && env | grep ^TF_VAR_)
  if printf %s "$inputs" | grep -qF -e "=~/.kube/config" -e "=$own"; then printf %s "$own" && return; fi
  # A variable's default does not apply if the command passes another kubeconfig.
  case $inputs in *"=${KUBECONFIG:-none}"*) unused='^[^:]*:[0-9]+:(.*[^_[:alnum:]])?default *=' ;; *) unused='^$' ;; esac
  # The two patterns begin a string outside a comment with the home folder, in any spelling that can be recognized.
  code='^([^#/]|/[^/*])*"'
  home=$(printf %s "$HOME" | sed 's/[][\.*^$(){}?+|]/\\&/g')
  place=$(
    {
      echo .
      for word; do case $word in -var-file=*) printf '%s\n' "${word#*=}" ;; esac; done
      # `terraform init` lists the folders of all child modules here, both local and downloaded.
      grep -so '"Dir": *"[^"]*"' "${TF_DATA_DIR:-.terraform}/modules/modules.json" | cut -d '"' -f 4
    } | while IFS= read -r entry; do
      grep -sHnE "$code(~|$home|[$][{][^}]*([Hh][Oo][Mm][Ee]|~)[^}]*[}])/[.]kube/config\"" -- \
        "$entry" "$entry"/*.tf "$entry"/*.tofu "$entry"/*.tf.json "$entry"/terraform.tfvars "$entry"/*.auto.tfvars
    done | grep -vE "$unused" | head -n 1 | cut -d : -f 1,2
  )
  [ -n "$place" ] && printf '%s, which %s names' "$own" "${place#./}"
)

# Whether `env` starts a program with the user's home folder, but without the other variables.
_mockube_empties_environment() (
  case "$1 $2" in "-i "[!-]*=* | "- "[!-]*=* | "--ignore-environment "[!-]*=*) shift ;; *) return 1 ;; esac
  for word; do
    case $word in "HOME=$_mockube_home") return 0 ;; HOME=*) return 1 ;; *=*) ;; *) return 1 ;; esac
  done
  return 1
)

if [ "$MOCKUBE_OWN_CLUSTER" = allow ]; then :
elif [ "$_mockube_program" = env ]; then
  # For SHLVL, see environment.ts.
  if _mockube_empties_environment "$@"; then shift && set -- -i SHLVL=1 "KUBECONFIG=${KUBECONFIG:-$_mockube_kubeconfig}" "$@"; fi
else
  # shellcheck disable=SC3013
  if [ -z "$KUBECONFIG" ] && [ "${HOME:-$_mockube_home}" -ef "$_mockube_home" ]; then export KUBECONFIG="$_mockube_kubeconfig"; fi
  case $_mockube_program in kubectl | helm) _mockube_check=_mockube_check_client ;; *) _mockube_check=_mockube_check_terraform ;; esac
  if _mockube_own=$("$_mockube_check" "$@"); then
    printf '%s\n' "mockube refused to run $_mockube_program with your own kubeconfig, $_mockube_own. To reach mockube's cluster, use the KUBECONFIG that mockube has set. To use your own cluster on purpose, set MOCKUBE_OWN_CLUSTER=allow for this command" >&2
    exit 1
  fi
fi
