package proxy

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestFaults(t *testing.T) {
	for _, c := range []struct {
		name    string
		fault   Fault
		arrives bool // at the API server
		status  int  // 0: the connection ends without an answer
	}{
		{"none", Fault{Method: "DELETE"}, true, 200},
		{"another path", Fault{Path: "/other", Refuse: true}, true, 200},
		{"refused", Fault{Refuse: true}, false, 0},
		{"answer lost", Fault{Lose: true}, true, 0},
		{"answered instead", Fault{Status: 429}, false, 429},
	} {
		t.Run(c.name, func(t *testing.T) {
			arrived := atomic.Bool{}
			p, client := between(t, func(http.ResponseWriter, *http.Request) { arrived.Store(true) })
			undo := p.Inject(c.fault)
			response, err := client.Post(p.URL()+"/binding", "text/plain", strings.NewReader("body"))
			status := 0
			if err == nil {
				status = response.StatusCode
			}
			if status != c.status || arrived.Load() != c.arrives {
				t.Errorf("status %d (%v), arrived %v, done %d times", status, err, arrived.Load(), undo())
			}
		})
	}
}

func TestWhatIsLateArrivesThoughNobodyWaits(t *testing.T) {
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	for _, lose := range []bool{true, false} {
		arrived := atomic.Bool{}
		p, _ := between(t, func(http.ResponseWriter, *http.Request) { arrived.Store(true) })
		p.Inject(Fault{Delay: time.Millisecond, Lose: lose})
		func() {
			defer func() {
				if reason := recover(); reason != http.ErrAbortHandler {
					t.Errorf("lose %t: the connection was not aborted: %v", lose, reason)
				}
			}()
			p.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(gone, "POST", "/binding", strings.NewReader("body")))
		}()
		if arrived.Load() != lose {
			t.Errorf("lose %t: arrived %t", lose, arrived.Load())
		}
	}
}

func TestAFaultWearsOff(t *testing.T) {
	p, client := between(t, func(http.ResponseWriter, *http.Request) {})
	undo := p.Inject(Fault{Status: 500, Times: 1})
	for _, want := range []int{500, 200} {
		if response, err := client.Get(p.URL()); err != nil || response.StatusCode != want {
			t.Errorf("wanted %d: %v %v", want, response, err)
		}
	}
	if n := undo(); n != 1 {
		t.Errorf("done %d times", n)
	}
	p.Down(true)
	if _, err := client.Get(p.URL()); err == nil {
		t.Error("answered while it is down")
	}
}

// The sum of twenty random lags is less than the longest in one of 20! runs.
func TestResponsesLagButArriveWhole(t *testing.T) {
	const longest = 20 * time.Millisecond
	p, _ := between(t, func(http.ResponseWriter, *http.Request) {})
	p.Lag(longest)
	request := httptest.NewRequest("GET", "/pods", nil)
	if lag := p.nextLag(request); lag != 0 {
		t.Errorf("another client lags by %s", lag)
	}
	request.Header.Set("User-Agent", "shikirid/1")
	began := time.Now()
	for range 20 {
		got := httptest.NewRecorder()
		p.relay(got, request, &http.Response{StatusCode: 200, Body: io.NopCloser(strings.NewReader("body"))})
		if got.Body.String() != "body" {
			t.Errorf("the response is %q", got.Body)
		}
	}
	if took := time.Since(began); took < longest {
		t.Errorf("twenty responses took only %s", took)
	}
}

// between puts a proxy in front of an API server that does that.
func between(t *testing.T, serve http.HandlerFunc) (*Proxy, *http.Client) {
	upstream := httptest.NewTLSServer(serve)
	t.Cleanup(upstream.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: upstream.Certificate().Raw})
	p, err := Start(upstream.URL, ca, upstream.TLS.Certificates[0], io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Stop)
	return p, &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}
}
