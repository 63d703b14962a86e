#!/usr/bin/env bash
# Fills a new folder with the Windows programs that run.mjs needs. Needs micromamba and Go.
# usage: bash scripts/wine/programs.sh FOLDER
set -euo pipefail
folder=$(realpath "$1")
micromamba create -y -q -p "$folder" --platform win-64 -c conda-forge nodejs=26

# conda-forge has no kubectl for Windows. Without inlining and debugging information, it compiles faster.
mkdir "$folder/kubectl-source" && cd "$folder/kubectl-source"
echo 'package main
import ("os"; "k8s.io/component-base/cli"; "k8s.io/kubectl/pkg/cmd")
func main() { os.Exit(cli.Run(cmd.NewDefaultKubectlCommand())) }' >main.go
go mod init kubectl
go get k8s.io/kubectl@v0.36.3
GOOS=windows GOARCH=amd64 CGO_ENABLED=0 go build -mod=mod -gcflags='all=-l -dwarf=false' -ldflags='-s -w' -o ../kubectl.exe
