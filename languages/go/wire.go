package mockube

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

// access holds the connection details that mockube reports for a cluster.
type access struct {
	ID         string
	URL        string
	Token      string
	CA         string
	Kubeconfig string
	DNS        string
	Notices    []string
	// certificates is set if the kubeconfig has a client certificate instead of the token.
	certificates []tls.Certificate
}

// An Error is an error response from the cluster.
type Error struct {
	Code    int
	Reason  string
	Message string
}

func (e *Error) Error() string { return e.Message }

// wire is an HTTP client for one cluster. It is safe for concurrent use.
type wire struct {
	access access
	client *http.Client
}

func wireTo(access access) *wire {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(access.CA))
	// The cluster is local, so bypass any proxy.
	return &wire{access, &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: access.certificates}, IdleConnTimeout: 2 * time.Second}}}
}

func (w *wire) close() { w.client.CloseIdleConnections() }

// ask sends a request and stores the decoded response in the value that into points to, unless into is nil.
func (w *wire) ask(method, path string, query url.Values, body []byte, into any) error {
	request, err := http.NewRequest(method, w.access.URL+path+"?"+query.Encode(), bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+w.access.Token)
	if body != nil {
		request.Header.Set("Content-Type", "application/yaml")
	}
	response, err := w.client.Do(request)
	if err != nil {
		return fmt.Errorf("the cluster did not respond: %w", err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return fmt.Errorf("the response of the cluster was incomplete: %w", err)
	}
	if response.StatusCode >= http.StatusBadRequest {
		refused := &Error{Code: response.StatusCode}
		if json.Unmarshal(answer, refused) != nil || refused.Message == "" {
			refused.Message = fmt.Sprintf("%s %s: %s", method, path, response.Status)
		}
		refused.Code = response.StatusCode
		return refused
	}
	if into == nil {
		return nil
	}
	return json.Unmarshal(answer, into)
}

// call posts to a route of the control API that may wait or give advice, which the server then words for Go.
func (w *wire) call(route string, query url.Values, body []byte, into any) error {
	query.Set("caller", "go")
	query.Set("waitTimeoutMs", os.Getenv("MOCKUBE_WAIT_TIMEOUT_MS"))
	return w.ask(http.MethodPost, "/mockube/"+route, query, body, into)
}

func (w *wire) fork(query url.Values) (made access, err error) {
	err = w.ask(http.MethodPost, "/mockube/forks", query, nil, &made)
	for _, notice := range made.Notices {
		fmt.Fprintln(os.Stderr, "mockube:", notice)
	}
	return made, err
}

// printAssumptions names the containers whose success was assumed, unless an earlier call has named them.
func (w *wire) printAssumptions() {
	var report struct{ Text string }
	// Ignore errors: the cluster may have stopped.
	if w.call("assumptions", given(), nil, &report) == nil && report.Text != "" {
		fmt.Fprintln(os.Stderr, "mockube:", report.Text)
	}
}

// printNotices prints what mockube has said about local programs since the last call.
func (w *wire) printNotices() {
	var pending struct{ Notices []string }
	// Ignore errors: the cluster may have stopped.
	_ = w.ask(http.MethodPost, "/mockube/notices", nil, nil, &pending)
	for _, notice := range pending.Notices {
		fmt.Fprintln(os.Stderr, "mockube:", notice)
	}
}

func (w *wire) endFork(id string) {
	// Ignore errors: if the origin has stopped, so has the fork.
	_ = w.ask(http.MethodDelete, "/mockube/forks", url.Values{"id": {id}}, nil, nil)
}

func (w *wire) apply(namespace string, manifests []string) ([]Applied, error) {
	text, err := read(manifests)
	if err != nil {
		return nil, err
	}
	var answer struct{ Objects []Applied }
	err = w.ask(http.MethodPost, "/mockube/load", given("namespace", namespace), []byte(text.String()), &answer)
	if refused, ok := err.(*Error); ok {
		refused.Message = text.explain(refused.Message)
	}
	return answer.Objects, err
}

// given builds a query from alternating names and values. A value is a string or a []string. Empty values are omitted.
func given(pairs ...any) url.Values {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		name := pairs[i].(string)
		switch value := pairs[i+1].(type) {
		case string:
			if value != "" {
				query.Set(name, value)
			}
		case []string:
			query[name] = value
		}
	}
	return query
}

// list splits a comma-separated list.
func list(texts string) []string {
	if texts == "" {
		return nil
	}
	return strings.Split(texts, ",")
}
