// An adapter for etcd's raft library, as a subject with the part "log" (docs/replicated-logs.md).
// This file talks to zoocheck, server.go uses the library, and requests.go adds reads and membership changes.
//
//	go build -C node_modules/zoocheck/examples/etcd-raft -o "$PWD/etcd-raft"
//	npx zoocheck campaign --subject etcd-raft
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"slices"
)

// MISTAKE in the environment plants one of these mistakes in the use of the library.
var mistakes = []string{"send-before-flush", "lose-vote", "apply-before-commit", "cut-before-snapshot", "read-locally", "ignore-failed-sync", "change-without-pre-vote"}
var mistake = os.Getenv("MISTAKE")

type object = map[string]any

type settings struct {
	Ensemble            struct{ Members []struct{ ID uint64 } }
	Self, Seed, Variant uint64
}

type input struct {
	Tag           string `json:"_tag"`
	Value, ID     int
	Leader        uint64
	Voters        []uint64
	IsDiskFailing bool
	Message       []byte // Base64 in JSON
}

type request struct {
	Call      string
	Server    uint64
	Settings  settings
	Recovered struct{ Files map[string]string }
	Input     input
}

// outputsOf runs one call. A panic would end a real server, so it becomes the output Fail.
func outputsOf(s *server, call func()) (answer object) {
	s.outputs = []object{}
	defer func() {
		if why := recover(); why != nil {
			s.emit("Fail", object{"why": fmt.Sprint(why)})
		}
		answer = object{"outputs": s.outputs}
	}()
	call()
	return
}

func main() {
	if mistake != "" && !slices.Contains(mistakes, mistake) {
		log.Fatalf("MISTAKE must be one of %v, not %q", mistakes, mistake)
	}
	// One call runs at a time, so further threads only cost time.
	runtime.GOMAXPROCS(1)
	servers := map[uint64]*server{}
	requests, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var r request
		err := requests.Decode(&r)
		if err == io.EOF {
			return
		}
		check(err)
		switch r.Call {
		case "parts":
			check(answers.Encode(object{
				"parts": []string{"log"}, "keepsState": true,
				"supportsReads": true, "supportsTransfers": true, "supportsMembershipChanges": true, "toleratesFailedSync": true,
			}))
		case "start":
			s := &server{}
			servers[r.Server] = s
			check(answers.Encode(outputsOf(s, func() { s.start(r.Settings, r.Recovered.Files) })))
		case "step":
			s := servers[r.Server]
			check(answers.Encode(outputsOf(s, func() { s.step(r.Input) })))
		}
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
