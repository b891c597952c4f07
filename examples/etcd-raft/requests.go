package main

import (
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// reply has an effect only at the server that got the request.
func (s *server) reply(id int) { s.emit("Reply", object{"id": id, "values": s.values}) }

func (s *server) read(id int) {
	if mistake == "read-locally" && s.node.BasicStatus().RaftState == raft.StateLeader {
		s.reply(id)
	} else {
		s.node.ReadIndex([]byte(strconv.Itoa(id)))
	}
}

func (s *server) replyToReads(confirmed []raft.ReadState) {
	all := append(s.reads, confirmed...)
	s.reads = nil
	for _, read := range all {
		if read.Index <= s.applied {
			s.reply(must(strconv.Atoi(string(read.RequestCtx))))
		} else {
			s.reads = append(s.reads, read)
		}
	}
}

// changeVoters proposes only at the leader: a forwarded change could arrive late, and remove the last voter.
func (s *server) changeVoters(wanted []uint64) {
	// Without pre-vote, a server that has missed a change can block elections (docs/findings.md).
	if s.variant&1 == 0 && mistake != "change-without-pre-vote" {
		return
	}
	var changes []*pb.ConfChangeSingle
	for _, id := range wanted {
		if !slices.Contains(s.members.Voters, id) {
			changes = append(changes, &pb.ConfChangeSingle{Type: new(pb.ConfChangeAddNode), NodeId: &id})
		}
	}
	removal := []pb.ConfChangeType{pb.ConfChangeRemoveNode, pb.ConfChangeAddLearnerNode}[s.variant>>3&1]
	for _, id := range s.members.Voters {
		if !slices.Contains(wanted, id) {
			changes = append(changes, &pb.ConfChangeSingle{Type: &removal, NodeId: &id})
		}
	}
	if len(changes) == 0 || s.node.BasicStatus().RaftState != raft.StateLeader {
		return
	}
	// Several changes go through a joint configuration.
	if s.variant&16 == 0 {
		changes = changes[:1]
	}
	_ = s.node.ProposeConfChange(&pb.ConfChangeV2{Changes: changes})
}

func (s *server) applyChange(data []byte) {
	change := &pb.ConfChangeV2{}
	check(proto.Unmarshal(data, change))
	s.setMembers(s.node.ApplyConfChange(change))
	// A server refuses a snapshot that does not name it, so a new member needs a new snapshot.
	s.snapshot()
}

func (s *server) setMembers(members *pb.ConfState) {
	s.members = members
	s.emit("Voters", object{"voters": members.Voters, "outgoing": members.VotersOutgoing, "learners": members.Learners})
}
