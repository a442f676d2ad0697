/**
 * Programs in Python: the guide's Paxos, and two-phase commit. A seeded bug replaces a part of the source.
 *
 * @module
 */
import { readFileSync } from "node:fs"

/** The text to replace, and its replacement. */
export type Edit = readonly [from: string | RegExp, to: string]

/** The command that runs a source. */
export const python = (
  source: string,
  edit?: Edit,
): Array<string> => ["python3", "-c", edit ? source.replace(...edit) : source]

/** The example of the guide. */
export const SYNCING_PAXOS = readFileSync(new URL("../../../../docs/paxos.py", import.meta.url), "utf8")

/** The same with `save` in place of `write` and `sync`, as in earlier releases. */
export const PAXOS = SYNCING_PAXOS.replaceAll(/(def |self\.|"type": ")write/g, "$1save")
  .replaceAll("yield self.after_sync", "yield from ")

/** A prepared participant polls, and a coordinator without a decision aborts on its timer. */
export const COMMIT = `
import json, sys

def handle(node, event):
    disk, coordinator = node["disk"], node["nodes"] - 1
    kind = event.get("message", event["type"])
    send = lambda to, message: {"type": "send", "to": to, "message": message}
    timer = {"type": "timer", "name": "wait", "after": 2000}
    def save(state):
        disk["state"] = state
        return {"type": "save", "key": "state", "value": state}
    if event["node"] < coordinator:
        if kind == "prepare" and not disk:
            return [save("prepared" if node["vote"] else "aborted"), send(coordinator, "yes" if node["vote"] else "no"), timer]
        if kind in ("committed", "aborted"):
            return [save(kind)]
        return [send(coordinator, "query"), timer] if disk.get("state") == "prepared" else []
    if disk:
        return [send(event["from"], disk["state"])] if kind == "query" else []
    if kind == "start":
        return [timer]
    if kind == "call":
        node["calls"].append(event["id"])
        return [send(to, "prepare") for to in range(coordinator)]
    if kind == "yes":
        node["votes"].add(event["from"])
    commits = len(node["votes"]) == coordinator
    if not commits and kind not in ("no", "timer"):
        return []
    log = [save("committed" if commits else "aborted")]
    sends = [send(to, disk["state"]) for to in range(coordinator)]
    return log + sends + [{"type": "return", "id": id, "value": commits} for id in node["calls"]]

nodes = {}
for event in map(json.loads, sys.stdin):
    if event["type"] == "start":
        assert "vetoes" not in event
        nodes[event["node"]] = {**event, "votes": set(), "calls": []}
    print(json.dumps(handle(nodes[event["node"]], event)), flush=True)
`

/** Presumed abort for several transactions. Each message and timer has the name of its transaction. */
export const NAMED_COMMIT = `
import json, sys

def handle(node, event):
    disk, calls, coordinator = node["disk"], node["calls"], node["nodes"] - 1
    timer = lambda name: {"type": "timer", "name": name, "after": 2000}
    if event["type"] == "start":
        return [timer(key.split()[1]) for key in disk if disk[key] == "prepared"]
    kind, name = event.get("message") or (event["type"], event.get("name") or event["args"][0])
    key = "state " + name
    send = lambda to, kind: {"type": "send", "to": to, "message": [kind, name]}
    def save(state):
        disk[key] = state
        return {"type": "save", "key": key, "value": state}
    if event["node"] < coordinator:
        if kind == "prepare" and key not in disk:
            vote = "aborted" if name in node["vetoes"] else "prepared"
            return [save(vote), send(coordinator, vote), timer(name)]
        if kind in ("committed", "aborted"):
            return [save(kind)]
        return [send(coordinator, "query"), timer(name)] if disk.get(key) == "prepared" else []
    if kind == "call":
        calls[name] = event["id"]
        return [send(to, "prepare") for to in range(coordinator)] + [timer(name)]
    if name not in calls:
        return [send(event["from"], disk.get(key, "aborted"))] if kind == "query" else []
    votes = node["votes"].setdefault(name, set())
    if kind == "prepared":
        votes.add(event["from"])
    commits = len(votes) == coordinator
    if not commits and kind not in ("aborted", "timer"):
        return []
    log = [save("committed" if commits else "aborted")]
    return log + [send(to, disk[key]) for to in range(coordinator)] + [{"type": "return", "id": calls.pop(name), "value": commits}]

nodes = {}
for event in map(json.loads, sys.stdin):
    if event["type"] == "start":
        nodes[event["node"]] = {**event, "votes": {}, "calls": {}}
    print(json.dumps(handle(nodes[event["node"]], event)), flush=True)
`
