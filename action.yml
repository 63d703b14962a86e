name: Set up mockube
description: Puts mockube on the PATH, and optionally checks a chart or starts a cluster. The job's Node stays as it is.

inputs:
  archive:
    description: >-
      The exact path of an archive from `scripts/release.mjs --standalone`, for the runner's platform. Without it, the action
      installs its own checkout with the Node and npm on the PATH.
    default: ""
  start:
    description: If `true`, starts a cluster, and sets KUBECONFIG and MOCKUBE_STATE for the following steps.
    default: "false"
  args:
    description: Flags of `mockube up`, except those that choose the state folder. Quotes group words, and nothing is expanded.
    default: ""
  user-namespaces:
    description: >-
      If `true`, lets all programs on the runner create user namespaces, until it restarts. Ubuntu restricts that, and mapped images
      need it for the pod's network. It needs sudo without a password.
    default: "false"

  check:
    description: >-
      Arguments of `mockube check`, such as `chart --against HEAD^`. The step fails unless the check passes. Quotes group words,
      and nothing is expanded, as in `charts --against HEAD^ --prepare 'helm dependency build'`. A quoted word must fit on one
      line. `--prepare` and `--render` run the pull request's code, so never use them with `pull_request_target` or with secrets.
    default: ""

outputs:
  kubeconfig:
    description: The path of the cluster's kubeconfig, if one was started.
    value: ${{ steps.start.outputs.kubeconfig }}

runs:
  using: composite
  steps:
    - name: Install mockube
      shell: bash
      env:
        ARCHIVE: ${{ inputs.archive }}
        START: ${{ inputs.start }}
      run: |
        fail() { echo "::error::$1"; exit 1; }
        [[ $START == true || $START == false ]] || fail "start must be true or false"
        [[ $RUNNER_OS != Windows ]] || fail "this action needs Linux or macOS"
        folder=$(mktemp -d "$RUNNER_TEMP/mockube.XXXXXX")
        if [[ -n $ARCHIVE ]]; then
          [[ -f $ARCHIVE ]] || fail "there is no archive at $ARCHIVE"
          tar -xzf - -C "$folder" --strip-components=1 <"$ARCHIVE"
          [[ -x $folder/bin/mockube ]] || fail "$ARCHIVE is not an archive from scripts/release.mjs --standalone"
        else
          command -v npm >/dev/null || fail "building mockube needs Node and npm: install them, or set the input archive"
          cd "$GITHUB_ACTION_PATH"
          if [[ -f scripts/build.mjs ]]; then
            npm ci --include=dev --include=optional --ignore-scripts --no-audit --no-fund
            node scripts/build.mjs --no-types
          else
            # A release's tag is already built, and lacks only the native packages.
            npm install --include=optional --omit=peer --ignore-scripts --no-audit --no-fund
          fi
          # The launcher names this Node, so a later step may select another.
          mkdir "$folder/bin"
          printf '#!/usr/bin/env bash\nexec %q %q "$@"\n' "$(node -p process.execPath)" "$PWD/dist/cli/main.js" >"$folder/bin/mockube"
          chmod +x "$folder/bin/mockube"
        fi
        "$folder/bin/mockube" --version || fail "mockube does not run on $RUNNER_OS $RUNNER_ARCH"
        echo "$folder/bin" >>"$GITHUB_PATH"
    - name: Allow user namespaces
      if: inputs.user-namespaces != 'false'
      shell: bash
      env:
        ALLOW: ${{ inputs.user-namespaces }}
      run: |
        fail() { echo "::error::$1"; exit 1; }
        [[ $ALLOW == true ]] || fail "user-namespaces must be true or false"
        [[ $RUNNER_OS == Linux ]] || { echo "::notice::user-namespaces applies only to Linux"; exit 0; }
        # Only Ubuntu's kernel has this setting.
        setting=kernel.apparmor_restrict_unprivileged_userns
        [[ $(sysctl -n -e $setting) != 1 ]] || sudo -n sysctl $setting=0 || fail "cannot set $setting with sudo"
    - name: Start a cluster
      id: start
      if: inputs.start == 'true'
      shell: bash
      env:
        ARGS: ${{ inputs.args }}
      run: |
        # A new folder and free ports, because jobs can share a self-hosted runner.
        folder=$(mktemp -d "$RUNNER_TEMP/mockube.XXXXXX")
        export MOCKUBE_STATE=$folder/state
        echo "--port 0 --dns-port 0 --no-page $ARGS" | xargs mockube up --detach --state "$MOCKUBE_STATE" --kubeconfig "$folder/kubeconfig"
        printf 'KUBECONFIG=%s\nMOCKUBE_STATE=%s\n' "$folder/kubeconfig" "$MOCKUBE_STATE" >>"$GITHUB_ENV"
        echo "kubeconfig=$folder/kubeconfig" >>"$GITHUB_OUTPUT"
    - name: Check
      if: inputs.check != ''
      shell: bash
      env:
        ARGS: ${{ inputs.check }}
      run: |
        # xargs would replace the exit code.
        words=$(echo "$ARGS" | xargs printf '%s\n')
        arguments=()
        while IFS= read -r word; do arguments+=("$word"); done <<<"$words"
        mockube check "${arguments[@]}"
