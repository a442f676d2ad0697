// A key-value store on etcd's unmodified Raft library, which speaks the line protocol of the kits.
// Its argument seeds a mistake in the integration.
package main

import (
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"os"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var bug = os.Args[1]

type command map[string]any

type event struct {
	Type, Name, Method string
	Node, Nodes, ID    int
	Seed               int64
	Args               []string
	Message            pb.Message
	Disk               struct{ State, Log []byte }
}

// An entry of the log. Call ids restart with their node, so the seed identifies the incarnation that waits.
type operation struct {
	Seed int64
	ID   int
	Args []string
}

type node struct {
	raft     *raft.RawNode
	storage  *raft.MemoryStorage
	log      []pb.Entry
	values   map[string]any
	seed     int64
	random   *rand.Rand
	commands []command
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func start(e event) *node {
	n := &node{storage: raft.NewMemoryStorage(), values: map[string]any{}, seed: e.Seed}
	n.random = rand.New(rand.NewSource(e.Seed))
	// The members are in a snapshot at index 1, so the log starts at index 2.
	first := pb.SnapshotMetadata{Index: 1, Term: 1}
	for id := 1; id <= e.Nodes; id++ {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(id))
	}
	state := pb.HardState{Term: 1, Commit: 1}
	json.Unmarshal(e.Disk.State, &state)
	json.Unmarshal(e.Disk.Log, &n.log)
	n.storage.ApplySnapshot(pb.Snapshot{Metadata: first})
	n.storage.SetHardState(state)
	n.storage.Append(n.log)
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID: uint64(e.Node + 1), Storage: n.storage, ElectionTick: 10, HeartbeatTick: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 16, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	return n
}

func (n *node) emit(c command) { n.commands = append(n.commands, c) }

func (n *node) isLeader() bool { return n.raft.BasicStatus().RaftState == raft.StateLeader }

// The library's election timeout is random and cannot be seeded. So only a leader ticks, and the others campaign.
func (n *node) resetTimer() {
	after := 50
	if !n.isLeader() {
		after = 150 + n.random.Intn(150)
	}
	n.emit(command{"type": "timer", "name": "raft", "after": after})
}

func (n *node) call(e event) {
	if !n.isLeader() {
		n.emit(command{"type": "fail", "id": e.ID, "error": "not the leader"})
	} else if e.Method == "read" && bug == "local-read" {
		n.emit(command{"type": "return", "id": e.ID, "value": n.values[e.Args[0]]})
	} else {
		n.raft.Propose(must(json.Marshal(operation{n.seed, e.ID, e.Args})))
		if e.Method == "write" && bug == "early-acknowledgement" {
			n.emit(command{"type": "return", "id": e.ID})
		}
	}
}

// The entries and the hard state of a Ready are saved atomically, as in one record of a write-ahead log.
func (n *node) persist(ready raft.Ready) {
	values := map[string]any{}
	if len(ready.Entries) > 0 {
		n.storage.Append(ready.Entries)
		n.log = append(n.log[:ready.Entries[0].Index-2], ready.Entries...)
		if bug != "unsaved-entries" {
			values["log"] = must(json.Marshal(n.log))
		}
	}
	if state := ready.HardState; !raft.IsEmptyHardState(state) && ready.MustSync {
		state.Commit = 1 // A restarted node learns the commit index from the leader.
		if bug == "unsaved-vote" {
			state.Vote = raft.None
		}
		values["state"] = must(json.Marshal(state))
	}
	if len(values) > 0 {
		n.emit(command{"type": "save", "values": values})
	}
}

func (n *node) apply(entry pb.Entry) {
	var op operation
	if json.Unmarshal(entry.Data, &op) != nil {
		return // The empty entry of a new leader.
	}
	if len(op.Args) == 2 {
		n.values[op.Args[0]] = op.Args[1]
	}
	if op.Seed == n.seed {
		n.emit(command{"type": "return", "id": op.ID, "value": n.values[op.Args[0]]})
	}
}

func (n *node) handle(e event) {
	before := n.raft.BasicStatus()
	switch {
	case e.Type == "call":
		n.call(e)
	case e.Type == "message":
		n.raft.Step(e.Message)
	case e.Type == "timer" && n.isLeader():
		n.raft.Tick()
	case e.Type == "timer":
		n.raft.Campaign()
	}
	after := n.raft.BasicStatus()
	isFromLeader := e.Type == "message" && e.Message.From == after.Lead
	hasVoted := after.Vote != before.Vote && after.Vote != raft.None
	if e.Type == "start" || e.Type == "timer" || isFromLeader || hasVoted || after.RaftState != before.RaftState {
		n.resetTimer()
	}
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		if bug != "sends-before-saving" {
			n.persist(ready)
		}
		for _, message := range ready.Messages {
			n.emit(command{"type": "send", "to": message.To - 1, "message": message})
		}
		if bug == "sends-before-saving" {
			n.persist(ready)
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		n.raft.Advance(ready)
	}
}

func main() {
	nodes := map[int]*node{}
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var e event
		must(0, input.Decode(&e))
		if e.Type == "start" {
			nodes[e.Node] = start(e)
		}
		n := nodes[e.Node]
		n.commands = []command{}
		n.handle(e)
		output.Encode(n.commands)
	}
}
