// Package testenv is for tests that use envtest.
package testenv

import (
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Operator returns the operator's credentials. They have only the permissions in this folder's manifests, so a missing rule fails a test.
func Operator(testEnv *envtest.Environment, rbac string) (*rest.Config, error) {
	admin, err := testEnv.AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		return nil, err
	}
	kubectl, err := admin.Kubectl()
	if err != nil {
		return nil, err
	}
	if _, _, err := kubectl.Run("apply", "-k", rbac); err != nil {
		return nil, err
	}
	operator := rest.CopyConfig(testEnv.Config)
	operator.Impersonate.UserName = "system:serviceaccount:databases-system:controller-manager"
	return operator, nil
}
