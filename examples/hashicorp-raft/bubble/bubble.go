// Package bubble runs code with its own goroutines and timers deterministically, one step at a time.
// It knows neither Raft nor zoocheck, so an adapter for another library can copy this folder.
//
// A bubble of testing/synctest has a simulated clock, and detects that all its goroutines are blocked.
// The runtime overlay (see the folder overlay) makes their order repeatable. Without it, linking fails.
//
// Code in a bubble must not:
//   - do real I/O, or share channels and timers with another bubble;
//   - wait for a mutex until a later step, because synctest does not count that as blocked;
//   - depend on crypto/rand, or on the iteration order of a map with more than eight entries.
package bubble

import (
	"runtime"
	"runtime/debug"
	"testing/synctest"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname run runtime.bubbleRun
func run(body func())

//go:linkname configure runtime.bubbleConfigure
func configure(seed uint64, onPanic func(any))

//go:linkname nextTimer runtime.bubbleNextTimer
func nextTimer() int64

const stepsPerCollection = 10_000

var steps int

// Parallel threads and the garbage collector would reorder goroutines, so Do collects between steps.
func init() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
}

// A Bubble holds the goroutines and the clock of one server. They stand still between method calls.
type Bubble struct {
	tasks          chan func()
	idle           chan struct{}
	now, nextTimer time.Duration
}

// New creates a bubble at time 0. An unrecovered panic in it calls onPanic, and ends only that goroutine.
func New(seed uint64, onPanic func(why any)) *Bubble {
	// The channels are created outside the bubble, so its clock does not advance while it waits for them.
	b := &Bubble{tasks: make(chan func()), idle: make(chan struct{})}
	go func() {
		defer close(b.idle)
		// synctest panics if goroutines remain after Close. They never run again, so they only cost memory.
		defer func() { _ = recover() }()
		run(b.serve)
	}()
	b.await(func() { configure(seed, onPanic) })
	return b
}

func (b *Bubble) serve() {
	start := time.Now()
	for task := range b.tasks {
		task()
		synctest.Wait()
		b.now, b.nextTimer = time.Since(start), time.Unix(0, nextTimer()).Sub(start)
		b.idle <- struct{}{}
	}
}

func (b *Bubble) await(task func()) {
	b.tasks <- task
	<-b.idle
}

// Do starts action as a goroutine of the bubble, and returns when all goroutines are blocked.
// The action may block, too, and then continues in a later step.
func (b *Bubble) Do(action func()) {
	if steps++; steps%stepsPerCollection == 0 {
		runtime.GC()
	}
	b.await(func() { go action() })
}

// AdvanceTo moves the clock forward, and fires the timers on the way.
func (b *Bubble) AdvanceTo(now time.Duration) {
	if now > b.now {
		b.await(func() { time.Sleep(now - b.now) })
	}
}

// NextTimer returns the earliest deadline, which may belong to a stopped timer.
func (b *Bubble) NextTimer() (deadline time.Duration, exists bool) {
	return b.nextTimer, b.nextTimer > 0
}

// Close runs shutdown, gives the goroutines a simulated minute to end, and discards the bubble.
func (b *Bubble) Close(shutdown func()) {
	b.Do(shutdown)
	b.AdvanceTo(b.now + time.Minute)
	close(b.tasks)
	<-b.idle
}
