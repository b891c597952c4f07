// Each step creates a node, and waits until a watch reports it. An ephemeral node shows that the session goes on.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// retry repeats an operation until a server has answered it.
func retry(operation func() error) {
	for {
		err := operation()
		switch {
		case err == nil, errors.Is(err, zk.ErrNodeExists): // An earlier attempt has created it, and its answer was lost.
			return
		case errors.Is(err, zk.ErrConnectionClosed), errors.Is(err, zk.ErrNoServer):
			time.Sleep(100 * time.Millisecond)
		default:
			log.Fatal(err)
		}
	}
}

func create(client *zk.Conn, path string, flags int32) {
	retry(func() error {
		_, err := client.Create(path, nil, flags, zk.WorldACL(zk.PermAll))
		return err
	})
}

func exists(client *zk.Conn, path string) (found bool, watch <-chan zk.Event) {
	retry(func() (err error) {
		found, _, watch, err = client.ExistsW(path)
		return err
	})
	return found, watch
}

func work(client *zk.Conn) {
	create(client, "/steps", 0)
	create(client, "/session", zk.FlagEphemeral)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		path := "/steps/" + input.Text()
		_, created := exists(client, path)
		create(client, path, 0)
		if event := <-created; event.Type != zk.EventNodeCreated {
			log.Fatalf("the watch of %s reports %v", path, event)
		}
		if found, _ := exists(client, "/session"); !found {
			log.Fatal("the session has ended")
		}
		fmt.Println("done", input.Text())
	}
}

func check(client *zk.Conn, steps int) {
	for step := 1; step <= steps; step++ {
		if found, _ := exists(client, "/steps/"+strconv.Itoa(step)); !found {
			log.Fatalf("step %d is missing", step)
		}
	}
	if found, _ := exists(client, "/session"); found {
		log.Fatal("the session was closed, and its node is there")
	}
}

func main() {
	client, _, err := zk.Connect(strings.Split(os.Args[1], ","), 10*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if os.Args[2] == "work" {
		work(client)
		return
	}
	steps, err := strconv.Atoi(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	check(client, steps)
}
