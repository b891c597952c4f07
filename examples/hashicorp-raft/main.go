// An adapter for github.com/hashicorp/raft, as a subject with the part "log" (docs/replicated-logs.md).
//
//	sh node_modules/zoocheck/examples/hashicorp-raft/build.sh
//	npx zoocheck campaign --subject hashicorp-raft
//
// This file talks to zoocheck, and host.go runs each server in a bubble. Neither depends on the library.
// server.go calls the library, options.go configures it, and the other files implement its interfaces.
package main

import (
	"encoding/json"
	"io"
	"os"
)

type settings struct {
	Ensemble      struct{ Members []struct{ ID int } }
	Self          int
	Seed, Variant uint64
}

type input struct {
	Tag                     string `json:"_tag"`
	NowMs                   float64
	IsDiskFailing           bool
	Value, ID, From, Leader int
	Voters                  []int
	Message                 string
}

type output struct {
	Tag      string `json:"_tag"`
	To       int    `json:"to,omitzero"`
	Message  string `json:"message,omitzero"`
	Text     string `json:"text,omitzero"`
	Timer    string `json:"timer,omitzero"`
	AfterMs  int64  `json:"afterMs,omitzero"`
	File     string `json:"file,omitzero"`
	Data     string `json:"data,omitzero"`
	Epoch    uint64 `json:"epoch,omitzero"`
	ID       int    `json:"id,omitzero"`
	Value    int    `json:"value,omitzero"`
	Values   []int  `json:"values,omitzero"`
	Voters   []int  `json:"voters,omitzero"`
	Learners []int  `json:"learners,omitzero"`
	Why      string `json:"why,omitzero"`
}

type request struct {
	Call      string
	Server    int
	Settings  settings
	Recovered struct{ Files map[string]string }
	Input     input
}

type answer struct {
	Outputs []output `json:"outputs"`
}

func main() {
	hosts := map[int]*host{}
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
			check(answers.Encode(declarations()))
		case "start":
			if old := hosts[r.Server]; old != nil {
				old.stop()
			}
			hosts[r.Server] = &host{}
			check(answers.Encode(hosts[r.Server].start(r.Settings, r.Recovered.Files)))
		case "step":
			check(answers.Encode(hosts[r.Server].step(r.Input)))
		}
	}
}

func encode(value any) string { return string(must(json.Marshal(value))) }

func decode(text string, target any) { check(json.Unmarshal([]byte(text), target)) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
