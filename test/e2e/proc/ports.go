package proc

import (
	"errors"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// A port that was handed out looks free until its server starts, and while that server restarts.
var handedOut sync.Map

// FreePorts finds different free loopback ports. They lie below those that the system gives to connections: one
// of these could take a port before its server listens there.
func FreePorts(n int) ([]string, error) {
	const first, count, tries = 16384, 16384, 1000
	var ports []string
	for range tries {
		if len(ports) == n {
			return ports, nil
		}
		port := strconv.Itoa(first + rand.IntN(count))
		if _, taken := handedOut.LoadOrStore(port, true); taken {
			continue
		}
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", port))
		if err != nil {
			continue
		}
		defer listener.Close()
		ports = append(ports, port)
	}
	return nil, errors.New("no free ports")
}
