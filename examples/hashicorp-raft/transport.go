package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// A transport implements raft.Transport, without pipelining. Each RPC is a request and a response message.
type transport struct {
	host        *host
	settings    settings
	options     options
	calls       int
	pending     map[string]chan packet // by call ID
	served      map[string]bool        // by call ID
	requests    chan raft.RPC
	onHeartbeat func(raft.RPC)
	stopped     chan struct{}
}

func newTransport(h *host, given settings, o options) *transport {
	return &transport{
		host: h, settings: given, options: o,
		pending: map[string]chan packet{}, served: map[string]bool{},
		requests: make(chan raft.RPC), stopped: make(chan struct{}),
	}
}

func (t *transport) send(to int, id string, body any, attachment string) {
	message, text := pack(id, body, attachment)
	t.host.emit(output{Tag: "Send", To: to, Message: message, Text: text})
}

func (t *transport) call(to raft.ServerID, request, response any, snapshot string) error {
	t.calls++
	// The seed is part of the ID, because a response can arrive after a restart.
	id := fmt.Sprint(t.settings.Self, "-", t.settings.Seed, "-", t.calls)
	t.pending[id] = make(chan packet, 1)
	defer delete(t.pending, id)
	t.send(numberOf(to), id, request, snapshot)
	select {
	case p := <-t.pending[id]:
		if p.attachment != "" {
			return errors.New(p.attachment)
		}
		decode(p.body, response)
		return nil
	case <-time.After(t.options.rpcTimeout):
		// Even a stopped transport waits for this. An instant error lets retries spin, and nothing preempts them.
		return errors.New("RPC timed out")
	}
}

func (t *transport) receive(from int, message string) {
	p := unpack(message)
	if !p.isRequest() {
		if caller := t.pending[p.id]; caller != nil {
			caller <- p
		}
	} else if !t.served[p.id] { // RPCs over several TCP connections can be reordered, but not duplicated
		t.served[p.id] = true
		t.serve(from, p)
	}
}

func (t *transport) serve(from int, p packet) {
	results := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: p.request(), Reader: strings.NewReader(p.attachment), RespChan: results}
	// Heartbeats bypass the main loop, as in the library's TCP transport.
	if uses("fast-path") && isHeartbeat(rpc.Command) {
		t.onHeartbeat(rpc)
	} else {
		select {
		case t.requests <- rpc:
		case <-t.stopped:
		}
	}
	select {
	case result := <-results:
		failure := ""
		if result.Error != nil {
			failure = result.Error.Error()
		}
		t.send(from, p.id, result.Response, failure)
	case <-t.stopped:
	}
}

type address = raft.ServerAddress

func (t *transport) Consumer() <-chan raft.RPC                    { return t.requests }
func (t *transport) LocalAddr() address                           { return addressOf(t.settings.Self) }
func (t *transport) EncodePeer(_ raft.ServerID, a address) []byte { return []byte(a) }
func (t *transport) DecodePeer(data []byte) address               { return address(data) }
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC))   { t.onHeartbeat = handler }

func (t *transport) AppendEntriesPipeline(raft.ServerID, address) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) AppendEntries(to raft.ServerID, _ address, in *raft.AppendEntriesRequest, out *raft.AppendEntriesResponse) error {
	return t.call(to, in, out, "")
}

func (t *transport) RequestVote(to raft.ServerID, _ address, in *raft.RequestVoteRequest, out *raft.RequestVoteResponse) error {
	return t.call(to, in, out, "")
}

func (t *transport) TimeoutNow(to raft.ServerID, _ address, in *raft.TimeoutNowRequest, out *raft.TimeoutNowResponse) error {
	return t.call(to, in, out, "")
}

func (t *transport) InstallSnapshot(
	to raft.ServerID, _ address, in *raft.InstallSnapshotRequest, out *raft.InstallSnapshotResponse, snapshot io.Reader,
) error {
	return t.call(to, in, out, string(must(io.ReadAll(snapshot))))
}
