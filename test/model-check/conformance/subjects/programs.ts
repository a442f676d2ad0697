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

const guide = readFileSync(new URL("../../../../docs/conformance-clusters.md", import.meta.url), "utf8")

/** The example of the guide. */
export const PAXOS = /```python.*\n([^]*?)```/.exec(guide)![1]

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
        nodes[event["node"]] = {**event, "votes": set(), "calls": []}
    print(json.dumps(handle(nodes[event["node"]], event)), flush=True)
`
