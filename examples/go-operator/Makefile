MOCKUBE ?= mockube
CONTROLLER_GEN ?= go run sigs.k8s.io/controller-tools/cmd/controller-gen@v0.23.0
SETUP_ENVTEST ?= go run sigs.k8s.io/controller-runtime/tools/setup-envtest@v0.25.3

.PHONY: test
test: ## Runs the tests on mockube.
	KUBEBUILDER_ASSETS="$$($(MOCKUBE) envtest-assets bin/mockube)" go test ./...

.PHONY: test-gc
test-gc: ## The same, and looks whether what belongs to a deleted Database goes too.
	MOCKUBE_CONTROLLERS=gc $(MAKE) test

.PHONY: test-real
test-real: ## Runs the same tests on the real kube-apiserver and etcd.
	KUBEBUILDER_ASSETS="$$($(SETUP_ENVTEST) use 1.36 --bin-dir bin -p path)" go test ./...

.PHONY: generate
generate: ## Writes again what is generated: after a change of the types, or of a comment that begins with +kubebuilder.
	$(CONTROLLER_GEN) object paths=./api/...
	$(CONTROLLER_GEN) rbac:roleName=manager-role crd webhook paths=./... output:crd:artifacts:config=config/crd/bases

.PHONY: install
install: ## Installs the definition, the rights and the webhooks in the cluster of KUBECONFIG.
	hack/install.sh

.PHONY: uninstall
uninstall: ## Deletes all Databases, and then what install has made. The operator must be running: it removes its finalizers.
	kubectl delete databases --all --all-namespaces
	kubectl delete -k config/default

.PHONY: run
run: ## Runs the operator on this machine.
	go run ./cmd --webhook-host 127.0.0.1 --webhook-cert-path bin/certificate
