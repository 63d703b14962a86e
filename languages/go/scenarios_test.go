package mockube

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A scenario is an entry of languages/scenarios.json, whose format is described in test/testing/scenarios.system.test.ts.
type scenario struct {
	Name    string
	Options map[string]any
	Env     map[string]string
	Steps   []struct {
		Call                     []string
		Returns, Contains, Fails *expected
	}
}

type expected struct{ text string }

func (e *expected) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		return json.Unmarshal(data, &e.text)
	}
	return json.Unmarshal(data, &struct{ Go *string }{&e.text})
}

func join[T any](items []T, format func(T) string) string {
	var texts []string
	for _, item := range items {
		texts = append(texts, format(item))
	}
	return strings.Join(texts, ",")
}

func ref(object ObjectRef) string { return object.Kind + "/" + object.Name }

func runCall(c *Cluster, name string, args []string) string {
	switch name {
	case "setenv":
		c.t.Setenv(args[0], args[1])
	case "getenv":
		return strings.Replace(os.Getenv(args[0]), c.Kubeconfig, "the cluster's kubeconfig", 1)
	case "apply":
		c.Apply(args[0])
	case "wait":
		c.Wait(args[0], args[1])
	case "get":
		return string(c.Get(args[0]))
	case "list":
		return join(c.List(args[0]), func(item json.RawMessage) string {
			var object struct{ Metadata struct{ Name string } }
			c.check(json.Unmarshal(item, &object))
			return object.Metadata.Name
		})
	case "delete":
		c.Delete(args[0])
	case "startDelete":
		c.StartDelete(args[0])
	case "settle":
		c.Settle()
	case "diagnose":
		report, err := c.diagnose("")
		c.check(err)
		return report
	case "waitForHits":
		c.Fault(FaultOptions{Error: 500}).WaitForHits(1)
	case "advance":
		ms, err := strconv.Atoi(args[0])
		c.check(err)
		before := c.Now()
		c.Advance(time.Duration(ms) * time.Millisecond)
		return fmt.Sprint(c.Now().Sub(before).Milliseconds())
	case "why":
		why := c.Why(args[0])
		return join(why.Reasons, func(r Reason) string { return r.By + " " + ref(r.About) }) + "\n" + why.Text
	case "check":
		report := c.Check()
		findings := join(report.Findings, func(f Finding) string { return f.Code + " " + ref(f.Object) })
		return fmt.Sprintf("passed: %t, findings: %s\n%s", report.Passed, findings, report.Text)
	case "events":
		return join(c.Events(args[0]), func(e Event) string { return e.Type + " " + e.Reason + " " + ref(e.InvolvedObject) })
	case "fetch":
		response := c.Fetch(args[0])
		return fmt.Sprintf("%d %s %s", response.Status, response.Header.Get("Content-Type"), response.Body)
	case "user":
		user := c.User(UserOptions{Name: args[0], Groups: args[1:]})
		text, err := os.ReadFile(user.Kubeconfig)
		c.check(err)
		return fmt.Sprintf("%s %s %t", user.Name, strings.Join(user.Groups, ","), strings.Contains(string(text), c.URL+"\n"))
	default:
		panic("there is no call " + name)
	}
	return ""
}

func TestScenarios(t *testing.T) {
	var scenarios []scenario
	text, err := os.ReadFile("../scenarios.json")
	if err = errors.Join(err, json.Unmarshal(text, &scenarios)); err != nil {
		t.Fatal(err)
	}
	origins := map[string]*Origin{"[]": &shared}
	for _, scenario := range scenarios {
		var args []string
		for name, value := range scenario.Options {
			args = append(args, fmt.Sprintf("--%s=%v", strings.Replace(name, "kubernetesVersion", "kubernetes-version", 1), value))
		}
		slices.Sort(args)
		if origins[fmt.Sprint(args)] == nil {
			origins[fmt.Sprint(args)] = &Origin{Args: args}
		}
		t.Run(scenario.Name, func(t *testing.T) {
			for name, value := range scenario.Env {
				t.Setenv(name, value)
			}
			cluster := origins[fmt.Sprint(args)].Fork(t)
			t.Setenv("MOCKUBE_WAIT_TIMEOUT_MS", "60000")
			for _, step := range scenario.Steps {
				run := func(t testing.TB) string {
					view := *cluster
					view.t = t
					return runCall(&view, step.Call[0], step.Call[1:])
				}
				got, want := "", step.Contains
				if step.Fails != nil {
					got, want = failure(t, func(t testing.TB) { run(t) }), step.Fails
				} else {
					got = run(t)
				}
				if step.Returns != nil {
					expect(t, got, step.Returns.text)
				}
				if want != nil && !strings.Contains(got, want.text) {
					t.Fatalf("%q: got %q, want %q in it", step.Call, got, want.text)
				}
			}
		})
	}
}

func TestDoSendsARequestAndReturnsErrors(t *testing.T) {
	cluster := Fork(t).In("shop").WithTimeout(time.Minute)
	cluster.Apply("testdata/shop", `{apiVersion: v1, kind: Service, metadata: {name: empty}, spec: {ports: [{port: 80}]}}`)
	request, _ := http.NewRequest(http.MethodGet, "http://empty", nil)
	_, err := cluster.Do(request)
	refused, ok := errors.AsType[*Error](err)
	expect(t, ok && refused.Reason == "ECONNREFUSED", true)

	request, _ = http.NewRequest(http.MethodPost, "https://kubernetes.default/api/v1/namespaces/shop/configmaps", strings.NewReader(settings))
	request.Header.Set("Authorization", "Bearer "+cluster.Token)
	request.Header.Set("Content-Type", "application/json")
	response, err := cluster.Do(request)
	cluster.check(err)
	expect(t, response.Status, http.StatusCreated)
	expect(t, len(cluster.Requests(Selection{Verb: "create"})), 1)
	cluster.ForgetRequests()
	expect(t, len(cluster.Requests(Selection{})), 0)
}

func TestAUserHasOnlyItsOwnIdentity(t *testing.T) {
	cluster := shop.Fork(t)
	cluster.SettleClock()
	jane := cluster.User(UserOptions{Name: "jane", Lifetime: time.Hour})
	expect(t, jane.Expires.Sub(cluster.Now()) <= time.Hour, true)
	expect(t, kubectl(t, &Cluster{Kubeconfig: jane.Kubeconfig}, "auth", "whoami", "-o", "jsonpath={.status.userInfo.username}"), "jane")
}
