#!/usr/bin/env bash
# start.sh [PORT]: starts the webhooks of Databases, for the cluster that kubectl uses. Ctrl-C ends them.
set -euo pipefail
cd "$(dirname "$0")"
url=$(node --print 'JSON.stringify(url.pathToFileURL("main.ts"))')
# esbuild makes one program out of the TypeScript files
exec node --input-type=module - "$@" < <(
  npx --loglevel=error --no-install esbuild main.ts --bundle --packages=external --platform=node --format=esm --define:import.meta.url="$url" --log-level=warning
)
