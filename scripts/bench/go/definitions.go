package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
)

const (
	definitionCount = 10
	// With this many levels, a definition has about 450 kB, like those of Prometheus Operator.
	schemaDepth         = 7
	aggregatedDiscovery = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
	definitionsPath     = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
)

type object = map[string]any

func describedSchema(name, schemaType string) object {
	return object{"type": schemaType, "description": name + strings.Repeat(" What this field means, and what follows from it.", 4)}
}

func nestedSchema(name string, depth int) object {
	properties := object{}
	for i, schemaType := range []string{"string", "string", "string", "integer", "boolean"} {
		field := fmt.Sprintf("field%d", i)
		properties[field] = describedSchema(name+"."+field, schemaType)
	}
	if depth > 0 {
		properties["left"] = nestedSchema(name+".left", depth-1)
		properties["right"] = nestedSchema(name+".right", depth-1)
	}
	schema := describedSchema(name, "object")
	schema["properties"] = properties
	return schema
}

func largeDefinition(group string, index int) []byte {
	kind, plural := fmt.Sprintf("Thing%d", index), fmt.Sprintf("thing%ds", index)
	schema := object{"type": "object", "properties": object{"spec": nestedSchema(group+"."+kind, schemaDepth)}}
	return must(json.Marshal(object{
		"apiVersion": "apiextensions.k8s.io/v1",
		"kind":       "CustomResourceDefinition",
		"metadata":   object{"name": plural + "." + group},
		"spec": object{
			"group":    group,
			"scope":    "Namespaced",
			"names":    object{"plural": plural, "kind": kind},
			"versions": []object{{"name": "v1", "served": true, "storage": true, "schema": object{"openAPIV3Schema": schema}}},
		},
	}))
}

// definitions measures discovery, and the first request for the OpenAPI index after large CRDs have been installed.
func definitions(r *Run) {
	api := r.newClient().RESTClient()
	send := func(request *rest.Request) []byte { return must(request.DoRaw(r)) }
	discover := func() []byte { return send(api.Get().AbsPath("/apis").SetHeader("Accept", aggregatedDiscovery)) }
	index := func() []byte { return send(api.Get().AbsPath("/openapi/v3").SetHeader("Accept", "application/json")) }
	index()
	r.duration("discovery", 21, func() { discover() })

	group := fmt.Sprintf("bench%d.example.com", time.Now().UnixNano())
	r.duration("definitions", 1, func() {
		for i := range definitionCount {
			send(api.Post().AbsPath(definitionsPath).SetHeader("Content-Type", "application/json").Body(largeDefinition(group, i)))
		}
		poll(r, func() bool {
			list, _ := api.Get().AbsPath("/apis", group, "v1").DoRaw(r)
			return bytes.Count(list, []byte(`"singularName"`)) == definitionCount
		})
	})
	r.duration("openapi", 1, func() {
		poll(r, func() bool { return bytes.Contains(index(), []byte("/openapi/v3/apis/"+group+"/v1")) })
	})
	// kube-apiserver goes on building documents, which would disturb the next measurement.
	r.Pids.awaitIdle()
}

func poll(r *Run, isDone func() bool) {
	check(wait.PollUntilContextTimeout(r, 10*time.Millisecond, watchLimit, true, func(context.Context) (bool, error) {
		return isDone(), nil
	}))
}
