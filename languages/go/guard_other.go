//go:build !unix

package mockube

// guard only hides the user's kubeconfig, because Windows has neither exec nor shims.
func guard(hide func()) { hide() }

func refuseHomeKubeconfig() {}
