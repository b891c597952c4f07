package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

const enqueueTimeout = time.Second

// The library iterates over a map of pending verifications, and only a small map has a repeatable order.
const maxVerifications = 8

// A server turns inputs into library calls. It needs no locks, because a bubble runs one goroutine at a time.
type server struct {
	host           *host
	options        options
	node           *raft.Raft
	store          *store
	transport      *transport
	application    *application
	voters         []int  // as last reported
	barrierTerm    uint64 // the last term in which a barrier has succeeded
	verifications  int    // pending calls of VerifyLeader
	isChangeQueued bool
}

func (s *server) start(h *host, given settings, files map[string]string) {
	s.host, s.options = h, optionsOf(given.Variant)
	s.application = &application{host: h, values: []int{}}
	s.transport = newTransport(h, given, s.options)
	s.store = loadStore(h, files[storeFile])
	if files[storeFile] == "" {
		var members raft.Configuration
		for _, member := range given.Ensemble.Members {
			members.Servers = append(members.Servers, raft.Server{ID: idOf(member.ID), Address: addressOf(member.ID)})
		}
		check(s.store.bootstrap(members))
	}
	snapshots := loadSnapshots(h, files[snapshotFile])
	s.node = must(raft.NewRaft(s.options.config(given.Self, h), s.application, s.store, s.store, snapshots, s.transport))
	// Unlike a channel's reader, the filter runs at once, before the term can change again.
	s.node.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if o.Data == raft.Leader {
			h.emit(output{Tag: "Lead", Epoch: s.store.term()})
		}
		return false
	}))
}

func (s *server) stop() {
	if s.node != nil {
		s.node.Shutdown()
		close(s.transport.stopped)
	}
}

// step has its own goroutine for each input, so it can wait for the library.
func (s *server) step(in input) {
	switch in.Tag {
	case "Received":
		s.transport.receive(in.From, in.Message)
	case "Propose":
		if result := s.node.Apply([]byte(encode(in.Value)), enqueueTimeout); result.Error() == nil {
			s.host.emit(output{Tag: "Reply", ID: in.Value, Values: result.Response().([]int)})
		} else {
			s.host.log(fmt.Sprintf("proposal %d fails: %v", in.Value, result.Error()))
		}
	case "Read":
		if s.awaitReadable() {
			s.host.emit(output{Tag: "Reply", ID: in.ID, Values: s.application.values})
		}
	case "Compact":
		if uses("snapshots") {
			s.node.Snapshot()
		}
	case "Command":
		if in.Voters != nil {
			s.changeOneVoter(in.Voters)
		} else {
			s.node.LeadershipTransferToServer(idOf(in.Leader), addressOf(in.Leader))
		}
	}
}

// awaitReadable returns true once the application has every value that was acknowledged before the call.
// VerifyLeader does not wait for the entries of earlier leaders, so each term needs one barrier first.
func (s *server) awaitReadable() bool {
	term := s.store.term()
	if s.options.verifyLeader && s.barrierTerm == term && s.verifications < maxVerifications {
		s.verifications++
		defer func() { s.verifications-- }()
		return s.node.VerifyLeader().Error() == nil && s.store.term() == term
	}
	if s.node.Barrier(enqueueTimeout).Error() != nil {
		return false
	}
	s.barrierTerm = term
	return true
}

// changeOneVoter takes the first step towards the wanted voters.
func (s *server) changeOneVoter(wanted []int) {
	// Only one change may wait in the library's queue, because two removals could leave a single voter.
	if s.isChangeQueued {
		return
	}
	s.isChangeQueued = true
	defer func() { s.isChangeQueued = false }()
	for _, id := range wanted {
		if !slices.Contains(s.voters, id) {
			s.node.AddVoter(idOf(id), addressOf(id), 0, enqueueTimeout)
			return
		}
	}
	remove := s.node.RemoveServer
	if s.options.demote {
		remove = s.node.DemoteVoter
	}
	for _, id := range s.voters {
		if !slices.Contains(wanted, id) {
			remove(idOf(id), 0, enqueueTimeout)
			return
		}
	}
}

// report polls the voters, because the library does not announce a follower's uncommitted configuration.
func (s *server) report() {
	voters, learners := []int{}, []int{}
	for _, member := range s.node.GetConfiguration().Configuration().Servers {
		if member.Suffrage == raft.Voter {
			voters = append(voters, numberOf(member.ID))
		} else {
			learners = append(learners, numberOf(member.ID))
		}
	}
	slices.Sort(voters)
	if !slices.Equal(voters, s.voters) {
		s.voters = voters
		s.host.emit(output{Tag: "Voters", Voters: voters, Learners: learners})
	}
}

func idOf(number int) raft.ServerID           { return raft.ServerID(strconv.Itoa(number)) }
func addressOf(number int) raft.ServerAddress { return raft.ServerAddress(idOf(number)) }
func numberOf(id raft.ServerID) int           { return must(strconv.Atoi(string(id))) }
