package main

import (
	"errors"
	"maps"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"
)

const (
	storeFile = "log"
	termKey   = "CurrentTerm"
)

// A store implements raft.LogStore and raft.StableStore. Each call is one atomic, durable transaction.
type store struct {
	host    *host
	entries map[uint64]raft.Log
	keys    map[string]string
}

// A transaction is one line of the file.
type transaction struct {
	Entries              []*raft.Log `json:",omitzero"`
	DeleteFrom, DeleteTo uint64      `json:",omitzero"`
	Key, Value           string      `json:",omitzero"`
}

func loadStore(h *host, file string) *store {
	s := &store{host: h, entries: map[uint64]raft.Log{}, keys: map[string]string{}}
	for line := range strings.Lines(file) {
		var t transaction
		decode(line, &t)
		s.apply(t)
	}
	return s
}

func (s *store) apply(t transaction) {
	for _, entry := range t.Entries {
		s.entries[entry.Index] = *entry
	}
	if t.DeleteTo > 0 {
		maps.DeleteFunc(s.entries, func(index uint64, _ raft.Log) bool { return t.DeleteFrom <= index && index <= t.DeleteTo })
	}
	if t.Key != "" {
		s.keys[t.Key] = t.Value
	}
}

func (s *store) commit(t transaction) error {
	err := s.host.persist("Append", storeFile, t)
	if err == nil {
		s.apply(t)
	}
	return err
}

// bootstrap replaces raft.BootstrapCluster, whose two writes a power loss could separate.
func (s *store) bootstrap(members raft.Configuration) error {
	first := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members)}
	return s.commit(transaction{Entries: []*raft.Log{first}, Key: termKey, Value: "1"})
}

func (s *store) term() uint64 { return must(s.GetUint64([]byte(termKey))) }

func (s *store) FirstIndex() (first uint64, _ error) {
	for index := range s.entries {
		if first == 0 || index < first {
			first = index
		}
	}
	return first, nil
}

func (s *store) LastIndex() (last uint64, _ error) {
	for index := range s.entries {
		last = max(last, index)
	}
	return last, nil
}

func (s *store) GetLog(index uint64, target *raft.Log) error {
	entry, exists := s.entries[index]
	if !exists {
		return raft.ErrLogNotFound
	}
	*target = entry
	return nil
}

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *store) StoreLogs(entries []*raft.Log) error { return s.commit(transaction{Entries: entries}) }

func (s *store) DeleteRange(from, to uint64) error {
	return s.commit(transaction{DeleteFrom: from, DeleteTo: to})
}

func (s *store) Set(key, value []byte) error {
	return s.commit(transaction{Key: string(key), Value: string(value)})
}

func (s *store) Get(key []byte) ([]byte, error) {
	value, exists := s.keys[string(key)]
	if !exists {
		return nil, errors.New("not found") // the library compares this text
	}
	return []byte(value), nil
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.Set(key, strconv.AppendUint(nil, value, 10))
}

func (s *store) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(value), 10, 64)
}
