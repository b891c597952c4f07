package main

import (
	"errors"
	"fmt"
	"time"

	"hashicorp-raft/bubble"
)

// Deadlines are rounded up to this unit, so that one input fires several timers.
const timerResolution = 100 * time.Millisecond

// A host runs one server in a bubble, from its start to its power loss, and collects its outputs.
type host struct {
	bubble        *bubble.Bubble
	server        server
	outputs       []output
	deadline      time.Duration // of the last SetTimer, or 0 after that timer has ended
	isDiskFailing bool
	isDown        bool
}

func (h *host) start(given settings, files map[string]string) answer {
	h.outputs = []output{}
	h.bubble = bubble.New(given.Seed, h.fail)
	h.bubble.Do(func() { h.server.start(h, given, files) })
	return h.finish(0)
}

func (h *host) step(in input) answer {
	h.outputs, h.isDiskFailing = h.outputs[:0], in.IsDiskFailing
	now := time.Duration(in.NowMs * float64(time.Millisecond))
	h.bubble.AdvanceTo(now)
	if in.Tag == "TimerEnded" {
		h.deadline = 0
	} else {
		h.bubble.Do(func() { h.server.step(in) })
	}
	return h.finish(now)
}

// finish reports the idle server's state, and asks for an input at its next deadline.
func (h *host) finish(now time.Duration) answer {
	if !h.isDown {
		h.bubble.Do(h.server.report)
	}
	next, exists := h.bubble.NextTimer()
	next = (next + timerResolution - 1).Truncate(timerResolution)
	if exists && next != h.deadline {
		h.deadline = next
		h.emit(output{Tag: "SetTimer", Timer: "next", AfterMs: max(1, (next - now).Milliseconds())})
	}
	return answer{h.outputs}
}

func (h *host) stop() {
	h.isDown = true
	h.bubble.Close(h.server.stop)
}

// fail reports a panic. It would end a real server, so later outputs of other goroutines are dropped.
func (h *host) fail(why any) {
	h.emit(output{Tag: "Fail", Why: fmt.Sprint(why)})
	h.isDown = true
}

func (h *host) emit(o output) {
	if !h.isDown {
		h.outputs = append(h.outputs, o)
	}
}

// Write receives one line of the library's logger.
func (h *host) Write(line []byte) (int, error) {
	h.log(string(line))
	return len(line), nil
}

func (h *host) log(text string) { h.emit(output{Tag: "Log", Text: text}) }

// persist makes a Write or Append durable. It need not wait, because Sync holds back the later outputs.
func (h *host) persist(tag, file string, content any) error {
	h.emit(output{Tag: tag, File: file, Data: encode(content) + "\n"})
	h.emit(output{Tag: "Sync", File: file})
	if h.isDiskFailing {
		return errors.New("sync failed")
	}
	return nil
}
