// Command descriptions prints the descriptions of types, fields and query parameters in OpenAPI and `kubectl explain`. It reads the names of the types from
// facts.json. api/kinds/schema/descriptions.ts describes the output.
package main

import (
	"encoding/json"
	"os"
	"sort"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/generated/openapi"
)

// The types whose fields are query parameters.
var options = map[string]interface{ SwaggerDoc() map[string]string }{
	"ListOptions": metav1.ListOptions{}, "CreateOptions": metav1.CreateOptions{}, "UpdateOptions": metav1.UpdateOptions{},
	"PatchOptions": metav1.PatchOptions{}, "DeleteOptions": metav1.DeleteOptions{},
	"PodLogOptions": corev1.PodLogOptions{}, "PodExecOptions": corev1.PodExecOptions{}, "PodAttachOptions": corev1.PodAttachOptions{},
	"PodPortForwardOptions": corev1.PodPortForwardOptions{}, "PodProxyOptions": corev1.PodProxyOptions{},
	"ServiceProxyOptions": corev1.ServiceProxyOptions{}, "NodeProxyOptions": corev1.NodeProxyOptions{},
}

// Query parameters that belong to no such type. Source: apiserver pkg/endpoints/installer.go, between the routes.
var request = map[string]string{
	"namespace": "object name and auth scope, such as for teams and projects",
	"path":      "path to the resource",
	"pretty":    "If 'true', then the output is pretty printed. Defaults to 'false' unless the user-agent indicates a browser or command-line HTTP tool (curl and wget).",
}

// Types that are missing in the facts' structs, because their JSON differs from the Go struct.
var specials = []string{
	"io.k8s.apimachinery.pkg.apis.meta.v1.Time", "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime", "io.k8s.apimachinery.pkg.apis.meta.v1.Duration",
	"io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1", "io.k8s.apimachinery.pkg.apis.meta.v1.Patch", "io.k8s.apimachinery.pkg.runtime.RawExtension",
	"io.k8s.apimachinery.pkg.api.resource.Quantity", "io.k8s.apimachinery.pkg.util.intstr.IntOrString",
	"io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON", "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool",
	"io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrArray", "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrStringArray",
}

// texts stores each text once.
type texts struct {
	list  []string
	index map[string]int
}

func (t *texts) add(text string) int {
	at, ok := t.index[text]
	if !ok {
		at = len(t.list)
		t.index[text] = at
		t.list = append(t.list, text)
	}
	return at
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

func main() {
	var facts struct{ Structs map[string]any }
	if err := json.NewDecoder(os.Stdin).Decode(&facts); err != nil {
		panic(err)
	}
	definitions := openapi.GetOpenAPIDefinitions(func(path string) spec.Ref { return spec.MustCreateRef(path) })
	all := texts{index: map[string]int{}}
	described := map[string]any{}
	for _, name := range append(sortedKeys(facts.Structs), specials...) {
		definition, ok := definitions[name]
		if !ok {
			continue
		}
		own := -1
		if text := definition.Schema.Description; text != "" {
			own = all.add(text)
		}
		fields := map[string]int{}
		for _, field := range sortedKeys(definition.Schema.Properties) {
			if text := definition.Schema.Properties[field].Description; text != "" {
				fields[field] = all.add(text)
			}
		}
		described[name] = []any{own, fields}
	}
	parameters := map[string]map[string]int{}
	for _, name := range sortedKeys(options) {
		parameters[name] = map[string]int{}
		docs := options[name].SwaggerDoc()
		for _, field := range sortedKeys(docs) {
			// the key "" has the description of the type itself
			if text := strings.TrimSpace(docs[field]); field != "" && text != "" {
				parameters[name][field] = all.add(text)
			}
		}
	}
	parameters["request"] = map[string]int{}
	for _, name := range sortedKeys(request) {
		parameters["request"][name] = all.add(request[name])
	}
	out := json.NewEncoder(os.Stdout)
	out.SetEscapeHTML(false)
	if err := out.Encode(map[string]any{"texts": all.list, "definitions": described, "parameters": parameters}); err != nil {
		panic(err)
	}
}
