"""Paxos on the line protocol of the cluster kits, which conformance-clusters.md describes."""

import json
import sys

NO_VOTE = {"ballot": 0, "value": None}

def send(to, kind, **fields):
    return {"type": "send", "to": to, "message": {"type": kind, **fields}}

class Node:
    """Each handler yields its commands, in the order in which they take effect."""

    def __init__(self, start):
        self.id, self.size, self.disk = start["node"], start["nodes"], start["disk"]
        self.rounds = {}  # by ballot
        self.waiting = []

    def write(self, key, value):
        self.disk[key] = value
        return {"type": "write", "key": key, "value": value}

    def after_sync(self, commands):
        self.waiting.append(commands)
        return {"type": "sync", "name": "log"}

    def on_synced(self, event):
        return self.waiting.pop(0)

    def broadcast(self, kind, **fields):
        return [send(to, kind, **fields) for to in range(self.size)]

    def on_call(self, call):
        key = "decree" if call["method"] == "propose" else call["args"][0]
        highest = max(self.disk.get("ballot", 0), self.disk.get(f"promise {key}", 0))
        ballot = (highest // self.size + 1) * self.size + self.id
        self.rounds[ballot] = {"call": call, "key": key, "awaits": "promise", "senders": [], "best": NO_VOTE}
        yield self.write("ballot", ballot)
        yield self.after_sync(self.broadcast("prepare", key=key, ballot=ballot))
        yield {"type": "timer", "name": str(ballot), "after": 100}

    def on_timer(self, timer):
        yield {"type": "fail", "id": self.rounds.pop(int(timer["name"]))["call"]["id"], "error": "no majority"}

    def on_message(self, event):
        role = self.acceptor if event["message"]["type"] in ("prepare", "accept") else self.proposer
        return role(event["from"], **event["message"])

    def acceptor(self, sender, type, key, ballot, value=None):
        if ballot < self.disk.get(f"promise {key}", 0):
            return
        yield self.write(f"promise {key}", ballot)
        if type == "prepare":
            yield self.after_sync([send(sender, "promise", ballot=ballot, vote=self.disk.get(f"vote {key}", NO_VOTE))])
            return
        yield self.write(f"vote {key}", {"ballot": ballot, "value": value})
        yield self.after_sync([send(sender, "accepted", ballot=ballot)])

    def proposer(self, sender, type, ballot, vote=NO_VOTE):
        state = self.rounds.get(ballot)
        if state is None or state["awaits"] != type or sender in state["senders"]:
            return
        state["senders"].append(sender)
        if vote["ballot"] > state["best"]["ballot"]:
            state["best"] = vote
        if len(state["senders"]) <= self.size // 2:
            return
        call, value = state["call"], state["best"]["value"]
        if type == "accepted":
            del self.rounds[ballot]
            yield {"type": "timer", "name": str(ballot), "after": None}
            yield {"type": "return", "id": call["id"], "value": value}
            return
        if call["method"] == "write" or (call["method"] == "propose" and value is None):
            value = call["args"][-1]
        state.update(awaits="accepted", senders=[], best={"ballot": ballot, "value": value})
        yield from self.broadcast("accept", key=state["key"], ballot=ballot, value=value)

nodes = {}
for line in sys.stdin:
    event = json.loads(line)
    if event["type"] == "start":
        assert event["version"] == 1
        nodes[event["node"]], commands = Node(event), []
    else:
        commands = list(getattr(nodes[event["node"]], "on_" + event["type"])(event))
    sys.stdout.write(json.dumps(commands) + "\n")  # In one write, since each wakes the kit.
    sys.stdout.flush()
