package main

import (
	"io"

	"github.com/hashicorp/raft"
)

// The application implements raft.FSM. Outputs share its list, so values are never overwritten.
type application struct {
	host   *host
	values []int
}

func (a *application) Apply(entry *raft.Log) any {
	var value int
	decode(string(entry.Data), &value)
	a.values = append(a.values, value)
	a.host.emit(output{Tag: "Deliver", Value: value})
	return a.values
}

func (a *application) Restore(source io.ReadCloser) error {
	a.values = nil
	decode(string(must(io.ReadAll(source))), &a.values)
	a.host.emit(output{Tag: "Restore", Values: a.values})
	return nil
}

func (a *application) Snapshot() (raft.FSMSnapshot, error) {
	return encodedValues(encode(a.values)), nil
}

type encodedValues []byte

func (e encodedValues) Release() {}

func (e encodedValues) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(e)
	return err
}
