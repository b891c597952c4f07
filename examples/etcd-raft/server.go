package main

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A server has two files: "snapshot", and "log" with one record in each line.
type server struct {
	node          *raft.RawNode
	storage       *raft.MemoryStorage
	members       *pb.ConfState
	random        io.Reader
	values        []int            // the state of the application
	applied       uint64           // the index of its last entry
	reads         []raft.ReadState // confirmed reads that wait for their entries
	variant       uint64
	isDiskFailing bool
	outputs       []object
}

type record struct {
	State   *pb.HardState
	Entries []*pb.Entry
}

// The storage uses this global logger, only before it panics.
func init() { raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}) }

func (s *server) emit(tag string, fields object) {
	fields["_tag"] = tag
	s.outputs = append(s.outputs, fields)
}

// Write receives one line of the library's logger.
func (s *server) Write(line []byte) (int, error) {
	s.emit("Log", object{"text": string(line)})
	return len(line), nil
}

// A logger leaves out the lines that only repeat the messages of their step.
type logger struct{ raft.Logger }

var routine = []string{"is starting a new election", "request to", " received %s", "has received", "with higher term"}

func (l logger) Infof(format string, values ...any) {
	if !slices.ContainsFunc(routine, func(part string) bool { return strings.Contains(format, part) }) {
		l.Logger.Infof(format, values...)
	}
}

func (s *server) store(tag, file string, content any) {
	s.emit(tag, object{"file": file, "data": string(must(json.Marshal(content))) + "\n"})
}

// sync ends the server if it fails, as etcd does.
func (s *server) sync() {
	s.emit("Sync", object{})
	if s.isDiskFailing && mistake != "ignore-failed-sync" {
		panic("sync failed")
	}
}

func (s *server) awaitTick() { s.emit("SetTimer", object{"timer": "tick", "afterMs": 100}) }

func (s *server) start(given settings, files map[string]string) {
	// The library draws its election timeouts from crypto/rand, so each call replaces that source.
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], given.Seed)
	s.random = rand.NewChaCha8(seed)
	cryptorand.Reader = s.random

	s.variant = given.Variant
	s.members = &pb.ConfState{}
	for _, member := range given.Ensemble.Members {
		s.members.Voters = append(s.members.Voters, member.ID)
	}
	s.load(files)
	s.node = must(raft.NewRawNode(&raft.Config{
		ID:                given.Self,
		Storage:           s.storage,
		Logger:            logger{&raft.DefaultLogger{Logger: log.New(s, "", 0)}},
		Applied:           s.applied,
		ElectionTick:      5,
		HeartbeatTick:     1,
		MaxInflightMsgs:   8,
		StepDownOnRemoval: true,
		PreVote:           given.Variant&1 != 0,
		CheckQuorum:       given.Variant&2 != 0,
		MaxSizePerMsg:     []uint64{1 << 20, 1}[given.Variant>>2&1],
	}))
	s.awaitTick()
	s.handleReady()
}

// load fills the storage and the application from the files.
func (s *server) load(files map[string]string) {
	// All servers begin with the same empty snapshot, which names the members.
	first := &pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: s.members}
	snapshot := &pb.Snapshot{Data: []byte("[]"), Metadata: first}
	if text, found := files["snapshot"]; found {
		snapshot = &pb.Snapshot{}
		check(json.Unmarshal([]byte(text), snapshot))
	}
	s.storage = raft.NewMemoryStorage()
	check(s.storage.ApplySnapshot(snapshot))
	s.restore(snapshot)

	state := &pb.HardState{}
	var entries []*pb.Entry
	for line := range strings.Lines(files["log"]) {
		var r record
		check(json.Unmarshal([]byte(line), &r))
		if !raft.IsEmptyHardState(r.State) {
			state = r.State
		}
		for len(r.Entries) > 0 && len(entries) > 0 && entries[len(entries)-1].GetIndex() >= r.Entries[0].GetIndex() {
			entries = entries[:len(entries)-1]
		}
		entries = append(entries, r.Entries...)
	}
	// After a power loss in saveSnapshot, the log is older than the snapshot, and can contradict it.
	term := snapshot.Metadata.GetTerm()
	for _, entry := range entries {
		if entry.GetIndex() == s.applied && entry.GetTerm() != term {
			entries = nil
		}
	}
	if state.GetTerm() < term {
		state = &pb.HardState{Term: &term}
	}
	state.Commit = new(max(state.GetCommit(), s.applied))
	if mistake == "lose-vote" {
		state.Vote = nil
	}
	check(s.storage.Append(entries))
	check(s.storage.SetHardState(state))
	s.cutLog()
}

func (s *server) step(in input) {
	cryptorand.Reader = s.random
	s.isDiskFailing = in.IsDiskFailing
	switch in.Tag {
	case "Propose":
		// A server without a leader refuses proposals, also forwarded ones. That breaks no promise.
		_ = s.node.Propose([]byte(strconv.Itoa(in.Value)))
	case "Read":
		s.read(in.ID)
	case "Command":
		if in.Voters == nil {
			s.node.TransferLeader(in.Leader)
		} else {
			s.changeVoters(in.Voters)
		}
	case "Received":
		message := &pb.Message{}
		check(proto.Unmarshal(in.Message, message))
		_ = s.node.Step(message)
	case "TimerEnded":
		s.node.Tick()
		s.awaitTick()
	case "Compact":
		if s.applied >= must(s.storage.FirstIndex()) && s.applied <= s.node.BasicStatus().GetCommit() {
			snapshot := s.snapshot()
			check(s.storage.Compact(s.applied))
			s.saveSnapshot(snapshot)
		}
	}
	s.handleReady()
}

// handleReady does the work that the library asks for: first the disk, then messages and the application.
func (s *server) handleReady() {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if mistake == "send-before-flush" {
			s.send(ready.Messages)
			s.save(ready)
		} else {
			s.save(ready)
			s.send(ready.Messages)
		}
		if ready.SoftState != nil && ready.RaftState == raft.StateLeader {
			s.emit("Lead", object{"epoch": s.node.BasicStatus().GetTerm()})
		}
		if !raft.IsEmptySnap(ready.Snapshot) {
			s.restore(ready.Snapshot)
		}
		s.apply(ready.CommittedEntries)
		if mistake == "apply-before-commit" {
			s.apply(ready.Entries)
		}
		s.replyToReads(ready.ReadStates)
		s.node.Advance(ready)
		for _, message := range ready.Messages {
			// Without this report, a leader waits for ever for the answer to a lost snapshot.
			if message.GetType() == pb.MsgSnap {
				s.node.ReportSnapshot(message.GetTo(), raft.SnapshotFinish)
			}
		}
	}
}

func (s *server) save(ready raft.Ready) {
	hasState := !raft.IsEmptyHardState(ready.HardState)
	if hasState {
		check(s.storage.SetHardState(ready.HardState))
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(s.storage.ApplySnapshot(ready.Snapshot))
		check(s.storage.Append(ready.Entries))
		s.saveSnapshot(ready.Snapshot)
	} else if hasState || len(ready.Entries) > 0 {
		check(s.storage.Append(ready.Entries))
		s.store("Append", "log", record{ready.HardState, ready.Entries})
		if ready.MustSync {
			s.sync()
		}
	}
}

// snapshot brings the snapshot in memory up to date.
func (s *server) snapshot() *pb.Snapshot {
	if _, err := s.storage.CreateSnapshot(s.applied, s.members, must(json.Marshal(s.values))); err != raft.ErrSnapOutOfDate {
		check(err)
	}
	return must(s.storage.Snapshot())
}

func (s *server) saveSnapshot(snapshot *pb.Snapshot) {
	s.store("Write", "snapshot", snapshot)
	if mistake != "cut-before-snapshot" {
		s.sync()
	}
	s.cutLog()
}

// cutLog replaces the log by the entries after the snapshot.
func (s *server) cutLog() {
	state, _, err := s.storage.InitialState()
	check(err)
	rest := record{State: state}
	if first, last := must(s.storage.FirstIndex()), must(s.storage.LastIndex()); first <= last {
		rest.Entries = must(s.storage.Entries(first, last+1, math.MaxUint64))
	}
	s.store("Write", "log", rest)
	s.sync()
}

func (s *server) send(messages []*pb.Message) {
	for _, m := range messages {
		text := fmt.Sprintf("%v term %d", m.GetType(), m.GetTerm())
		if m.GetIndex() > 0 {
			text += fmt.Sprintf(" index %d", m.GetIndex())
		}
		if len(m.Entries) > 0 {
			text += fmt.Sprintf(" +%d", len(m.Entries))
		}
		if m.GetReject() {
			text += " no"
		}
		s.emit("Send", object{"to": m.GetTo(), "message": must(proto.Marshal(m)), "text": text})
	}
}

func (s *server) restore(snapshot *pb.Snapshot) {
	s.values, s.applied = nil, snapshot.Metadata.GetIndex()
	check(json.Unmarshal(snapshot.Data, &s.values))
	s.emit("Restore", object{"values": s.values})
	s.setMembers(snapshot.Metadata.ConfState)
}

func (s *server) apply(entries []*pb.Entry) {
	for _, entry := range entries {
		if entry.GetIndex() != s.applied+1 {
			continue
		}
		s.applied++
		if entry.GetType() == pb.EntryConfChangeV2 {
			s.applyChange(entry.Data)
		} else if len(entry.Data) > 0 { // A new leader appends an empty entry, which the application does not get.
			value := must(strconv.Atoi(string(entry.Data)))
			s.values = append(s.values, value)
			s.emit("Deliver", object{"value": value})
			s.reply(value)
		}
	}
}
