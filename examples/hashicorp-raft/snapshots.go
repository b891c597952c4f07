package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"

	"github.com/hashicorp/raft"
)

const (
	snapshotFile      = "snapshots"
	retainedSnapshots = 2
)

// A snapshotStore implements raft.SnapshotStore.
type snapshotStore struct {
	host     *host
	retained []*snapshot // highest term and index first, as in the library's file store
}

// A snapshot is its own raft.SnapshotSink.
type snapshot struct {
	Meta  raft.SnapshotMeta
	Data  []byte
	store *snapshotStore
}

func loadSnapshots(h *host, file string) *snapshotStore {
	s := &snapshotStore{host: h}
	if file != "" {
		decode(file, &s.retained)
	}
	return s
}

func (s *snapshotStore) Create(
	version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	return &snapshot{store: s, Meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprint(rand.Uint64()), Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex,
	}}, nil
}

func (s *snapshotStore) List() (all []*raft.SnapshotMeta, _ error) {
	for _, each := range s.retained {
		all = append(all, &each.Meta)
	}
	return all, nil
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	for _, each := range s.retained {
		if each.Meta.ID == id {
			return &each.Meta, io.NopCloser(bytes.NewReader(each.Data)), nil
		}
	}
	return nil, nil, fmt.Errorf("no snapshot %s", id)
}

func (s *snapshot) ID() string    { return s.Meta.ID }
func (s *snapshot) Cancel() error { return nil }

func (s *snapshot) Write(data []byte) (int, error) {
	s.Data = append(s.Data, data...)
	s.Meta.Size = int64(len(s.Data))
	return len(data), nil
}

func (s *snapshot) Close() error {
	all := append([]*snapshot{s}, s.store.retained...)
	slices.SortStableFunc(all, func(a, b *snapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	all = all[:min(retainedSnapshots, len(all))]
	err := s.store.host.persist("Write", snapshotFile, all)
	if err == nil {
		s.store.retained = all
	}
	return err
}
