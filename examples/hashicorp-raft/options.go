package main

import (
	"io"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// WITHOUT in the environment is a comma-separated list of features to switch off, to search past a frequent bug.
var features = []string{"fast-path", "pre-vote", "snapshots", "reads", "verify-leader", "transfers", "members", "disk-faults"}
var without = strings.Fields(strings.ReplaceAll(os.Getenv("WITHOUT"), ",", " "))

func init() {
	for _, name := range without {
		if !slices.Contains(features, name) {
			log.Fatalf("WITHOUT may list %s, but not %q", strings.Join(features, ","), name)
		}
	}
}

func uses(feature string) bool { return !slices.Contains(without, feature) }

func declarations() map[string]any {
	return map[string]any{
		"parts":                     []string{"log"},
		"keepsState":                true,
		"deliversOnce":              true, // proposals are neither forwarded nor retried
		"supportsReads":             uses("reads"),
		"supportsTransfers":         uses("transfers"),
		"supportsMembershipChanges": uses("members"),
		"toleratesFailedSync":       uses("disk-faults"),
	}
}

// Options that differ between runs. The stored runs depend on their bits in the variant.
type options struct {
	preVote          bool
	verifyLeader     bool // reads use VerifyLeader instead of a log entry each
	demote           bool // a former voter stays a non-voting member
	maxAppendEntries int
	trailingLogs     uint64 // with the default of 10,240, no run would be long enough to cut the log
	rpcTimeout       time.Duration
}

func optionsOf(variant uint64) options {
	bit := func(position int) uint64 { return variant >> position & 1 }
	return options{
		preVote:          bit(1) == 1 && uses("pre-vote"),
		verifyLeader:     bit(2) == 1 && uses("verify-leader"),
		demote:           bit(3) == 1,
		maxAppendEntries: []int{64, 1}[bit(4)],
		trailingLogs:     []uint64{2, 0}[bit(5)],
		rpcTimeout:       []time.Duration{time.Second, 3 * time.Second}[bit(0)],
	}
}

// prevote.go replaces this function if the library's version has pre-vote.
var setPreVote = func(*raft.Config, bool) {}

// These log lines only repeat what the messages and outputs of their step show.
var routine = []string{"entering candidate", "entering leader", "election won", "added peer", "opening snapshot", "installing snapshot",
	"snapshot network", "snapshot restore", "copied to local", "starting snapshot", "initial configuration", "updating configuration"}

func isRoutine(_ hclog.Level, message string, _ ...any) bool {
	return slices.ContainsFunc(routine, func(start string) bool { return strings.HasPrefix(message, start) })
}

func (o options) config(self int, logs io.Writer) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = idOf(self)
	config.Logger = hclog.New(&hclog.LoggerOptions{Output: logs, Level: hclog.Info, DisableTime: true, Exclude: isRoutine})
	config.CommitTimeout = 200 * time.Millisecond // fewer idle messages
	config.SnapshotInterval = 1000 * time.Hour    // the input Compact takes the snapshots
	config.ShutdownOnRemove = false               // a removed server may be added again
	config.MaxAppendEntries = o.maxAppendEntries
	config.TrailingLogs = o.trailingLogs
	setPreVote(config, o.preVote)
	return config
}
