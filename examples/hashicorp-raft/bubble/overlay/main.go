// Writes an overlay for `go build -overlay FOLDER/overlay.json`, which package bubble needs.
// The overlay consists of edited copies of Go 1.26's runtime files. The installed files stay unchanged.
//
//	go run ./bubble/overlay FOLDER
package main

import (
	"encoding/json"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Each file has one edit.
var edits = []struct{ file, old, new string }{
	// The seed decides random numbers, and the choice among the ready cases of a select.
	{"math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.bubbleRand"},
	{"math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.bubbleRand"},
	{"runtime/select.go", "cheaprandn(uint32(norder + 1))", "uint32(bubbleRand() % uint64(norder+1))"},
	// Maps do not advance the generator, because process-wide caches create maps only on first use.
	{"runtime/rand.go", "func maps_rand() uint64 {", "func maps_rand() uint64 { if b := getg().bubble; b != nil { return b.random >> 16 }"},
	// Timers with the same deadline are not shuffled.
	{"runtime/time.go", "t.rand = cheaprand()", "t.rand = 0"},
	// A goroutine runs until it blocks, even on a busy machine.
	{"runtime/proc.go", "forcePreemptNS = 10 * 1000 * 1000", "forcePreemptNS = 1 << 60"},
	// An unrecovered panic ends only its goroutine, because the process holds the other servers, too.
	{"runtime/panic.go", "preprintpanics(&p)", "bubblePanic(&p); preprintpanics(&p)"},
	{"runtime/synctest.go", "type synctestBubble struct {", "type synctestBubble struct { random uint64; onPanic func(any)"},
}

const additions = `package runtime

import _ "unsafe"

//go:linkname bubbleRun
func bubbleRun(body func()) { synctestRun(body) }

//go:linkname bubbleConfigure
func bubbleConfigure(seed uint64, onPanic func(any)) {
	b := getg().bubble
	b.random, b.onPanic = seed, onPanic
}

//go:linkname bubbleNextTimer
func bubbleNextTimer() int64 { return getg().bubble.timers.wakeTime() }

// The generator is SplitMix64.
//
//go:linkname bubbleRand
func bubbleRand() uint64 {
	b := getg().bubble
	if b == nil {
		return rand()
	}
	b.random += 0x9e3779b97f4a7c15
	n := (b.random ^ b.random>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}

func bubblePanic(p *_panic) {
	if b := getg().bubble; b != nil {
		b.onPanic(p.arg)
		runningPanicDefers.Add(-1)
		goexit1()
	}
}
`

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: overlay FOLDER")
	}
	folder := os.Args[1]
	check(os.MkdirAll(folder, 0o755))
	root, err := exec.Command("go", "env", "GOROOT").Output()
	check(err)
	sources := filepath.Join(strings.TrimSpace(string(root)), "src")

	replacements := map[string]string{}
	replace := func(file, text string) {
		path := filepath.Join(folder, strings.ReplaceAll(file, "/", "-"))
		check(os.WriteFile(path, []byte(text), 0o644))
		replacements[filepath.Join(sources, file)] = path
	}
	replace("runtime/bubble.go", additions)
	for _, edit := range edits {
		text, err := os.ReadFile(filepath.Join(sources, edit.file))
		check(err)
		if !strings.Contains(string(text), edit.old) {
			log.Fatalf("%s lacks %q; the overlay needs Go 1.26", edit.file, edit.old)
		}
		replace(edit.file, strings.ReplaceAll(string(text), edit.old, edit.new))
	}
	index, err := json.Marshal(map[string]any{"Replace": replacements})
	check(err)
	check(os.WriteFile(filepath.Join(folder, "overlay.json"), index, 0o644))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
