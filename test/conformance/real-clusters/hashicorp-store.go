// A key-value store on HashiCorp's Raft library, with its default timeouts and a BoltDB log.
//
// Usage: hashicorp-store ID CLIENT_ADDRESS PEER_ADDRESS ADVERTISED_ADDRESS...
//
// /put?key=K&value=V writes. /get?key=K reads through the log. /local?key=K is the usual shortcut: a node
// that believes that it leads reads its own state. /leader tells whether it believes that.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

// A command without a value is a read.
type command struct{ Key, Value string }

type store struct{ values sync.Map }

func (s *store) get(key string) interface{} {
	value, _ := s.values.Load(key)
	return value
}

func (s *store) Apply(entry *raft.Log) interface{} {
	var c command
	check(json.Unmarshal(entry.Data, &c))
	if c.Value != "" {
		s.values.Store(c.Key, c.Value)
	}
	return s.get(c.Key)
}

// The log is never compacted, since a test is short.
func (s *store) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("no snapshots") }
func (s *store) Restore(io.ReadCloser) error         { return errors.New("no snapshots") }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func startRaft(id int, listen string, peers []string, state *store) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(strconv.Itoa(id))
	advertised, err := net.ResolveTCPAddr("tcp", peers[id])
	check(err)
	transport, err := raft.NewTCPTransport(listen, advertised, 3, 2*time.Second, os.Stderr)
	check(err)
	disk, err := raftboltdb.NewBoltStore("raft.db")
	check(err)
	node, err := raft.NewRaft(config, state, disk, disk, raft.NewDiscardSnapshotStore(), transport)
	check(err)
	var members raft.Configuration
	for peer, address := range peers {
		server := raft.Server{ID: raft.ServerID(strconv.Itoa(peer)), Address: raft.ServerAddress(address)}
		members.Servers = append(members.Servers, server)
	}
	if err := node.BootstrapCluster(members).Error(); err != raft.ErrCantBootstrap {
		check(err)
	}
	return node
}

func serve(path string, handle func(command) (interface{}, error)) {
	http.HandleFunc(path, func(response http.ResponseWriter, request *http.Request) {
		result, err := handle(command{request.FormValue("key"), request.FormValue("value")})
		if err != nil {
			http.Error(response, err.Error(), http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(response).Encode(result)
	})
}

func main() {
	id, err := strconv.Atoi(os.Args[1])
	check(err)
	state := &store{}
	node := startRaft(id, os.Args[3], os.Args[4:], state)
	throughLog := func(c command) (interface{}, error) {
		data, _ := json.Marshal(c)
		future := node.Apply(data, time.Second)
		if err := future.Error(); err != nil {
			return nil, err
		}
		return future.Response(), nil
	}
	serve("/put", throughLog)
	serve("/get", throughLog)
	serve("/local", func(c command) (interface{}, error) {
		if node.State() != raft.Leader {
			return nil, raft.ErrNotLeader
		}
		return state.get(c.Key), nil
	})
	serve("/leader", func(command) (interface{}, error) { return node.State() == raft.Leader, nil })
	check(http.ListenAndServe(os.Args[2], nil))
}
