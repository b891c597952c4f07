package main

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/hashicorp/raft"
)

// A packet is a request or a response. Its fields are the lines of a message.
type packet struct {
	kind       string // the name of the body's Go type
	id         string
	body       string // JSON
	attachment string // a request's snapshot, or a response's error
}

type messageKind struct {
	create   func() any
	describe func(any) string
}

var kinds = map[string]messageKind{}

// register adds a message type, with its text for reports.
func register[T any](describe func(*T) string) {
	kinds[reflect.TypeFor[T]().Name()] = messageKind{
		create:   func() any { return new(T) },
		describe: func(body any) string { return describe(body.(*T)) },
	}
}

func pack(id string, body any, attachment string) (message, text string) {
	kind := reflect.TypeOf(body).Elem().Name()
	return strings.Join([]string{kind, id, encode(body), attachment}, "\n"), kinds[kind].describe(body)
}

func unpack(message string) packet {
	lines := strings.SplitN(message, "\n", 4)
	return packet{lines[0], lines[1], lines[2], lines[3]}
}

func (p packet) isRequest() bool { return strings.HasSuffix(p.kind, "Request") }

func (p packet) request() any {
	request := kinds[p.kind].create()
	decode(p.body, request)
	return request
}

func isHeartbeat(request any) bool {
	m, isAppend := request.(*raft.AppendEntriesRequest)
	return isAppend && m.PrevLogEntry == 0 && m.LeaderCommitIndex == 0 && len(m.Entries) == 0
}

// The texts show a log position as index/term, and entries by their terms.
func init() {
	register(func(m *raft.AppendEntriesRequest) string {
		if isHeartbeat(m) {
			return fmt.Sprintf("Heartbeat term %d", m.Term)
		}
		var terms []uint64
		for _, entry := range m.Entries {
			terms = append(terms, entry.Term)
		}
		return fmt.Sprintf("Append term %d after %d/%d commit %d %v", m.Term, m.PrevLogEntry, m.PrevLogTerm, m.LeaderCommitIndex, terms)
	})
	register(func(m *raft.AppendEntriesResponse) string {
		return fmt.Sprintf("AppendReply %t term %d last %d", m.Success, m.Term, m.LastLog)
	})
	register(func(m *raft.RequestVoteRequest) string {
		return fmt.Sprintf("Vote term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	})
	register(func(m *raft.RequestVoteResponse) string {
		return fmt.Sprintf("VoteReply %t term %d", m.Granted, m.Term)
	})
	register(func(m *raft.InstallSnapshotRequest) string {
		return fmt.Sprintf("Snapshot term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	})
	register(func(m *raft.InstallSnapshotResponse) string {
		return fmt.Sprintf("SnapshotReply %t term %d", m.Success, m.Term)
	})
	register(func(*raft.TimeoutNowRequest) string { return "TimeoutNow" })
	register(func(*raft.TimeoutNowResponse) string { return "TimeoutNowReply" })
}
