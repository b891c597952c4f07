package main

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// Pre-vote has its own file, so that build.sh can leave it out for versions before 1.7.0.
func init() {
	setPreVote = func(config *raft.Config, isEnabled bool) { config.PreVoteDisabled = !isEnabled }
	register(func(m *raft.RequestPreVoteRequest) string {
		return fmt.Sprintf("PreVote term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	})
	register(func(m *raft.RequestPreVoteResponse) string {
		return fmt.Sprintf("PreVoteReply %t term %d", m.Granted, m.Term)
	})
}

func (t *transport) RequestPreVote(to raft.ServerID, _ address, in *raft.RequestPreVoteRequest, out *raft.RequestPreVoteResponse) error {
	return t.call(to, in, out, "")
}
