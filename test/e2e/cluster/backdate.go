package cluster

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"shikiri.dev/e2e/kube"
)

type etcdEntry struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value,omitempty"`
}

// BackdateDeletion moves a terminating pod's deletionTimestamp into the past. The API cannot do that, so it
// edits etcd. Nothing else may write the pod meanwhile.
func (c *ControlPlane) BackdateDeletion(pod *kube.Pod, by time.Duration) error {
	key := []byte("/registry/pods/" + pod.Key())
	var found struct{ Kvs []etcdEntry }
	if err := c.callEtcd("range", etcdEntry{Key: key}, &found); err != nil {
		return err
	}
	due := *pod.Metadata.DeletionTimestamp
	before, after := protobufSeconds(due), protobufSeconds(due.Add(-by))
	if len(found.Kvs) != 1 || bytes.Count(found.Kvs[0].Value, before) != 1 || len(before) != len(after) {
		return fmt.Errorf("cannot find the deletionTimestamp of %s in etcd", pod.Key())
	}
	return c.callEtcd("put", etcdEntry{key, bytes.Replace(found.Kvs[0].Value, before, after, 1)}, &struct{}{})
}

// protobufSeconds is the first field of a stored metav1.Time.
func protobufSeconds(t time.Time) []byte {
	const tag = 1 << 3
	return binary.AppendUvarint([]byte{tag}, uint64(t.Unix()))
}

func (c *ControlPlane) callEtcd(method string, request etcdEntry, into any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	response, err := http.Post(c.etcd+"/v3/kv/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("etcd %s: %s", method, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(into)
}
