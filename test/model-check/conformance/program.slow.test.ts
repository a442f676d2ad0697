import * as fc from "fast-check"
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import {
  checkAtomicCommit,
  checkConsensus,
  checkReplicatedStore,
  type NodeKitOptions,
  withProgram,
} from "../../../model-check/conformance/index.ts"
import { commandsIn, entriesOf } from "../../../model-check/conformance/program/program-commands.ts"
import {
  MAX_LINE_BYTES,
  overNamedPipes,
  overThread,
} from "../../../model-check/conformance/program/program-transport.ts"
import { simulate } from "../../../model-check/simulation/index.ts"
import { reaching } from "../../support/reaching.ts"
import { all } from "../../support/replay.ts"
import { COMMIT, type Edit, NAMED_COMMIT, PAXOS, python, SYNCING_PAXOS } from "./subjects/programs.ts"

const STRICT = { atomicWrites: false, duplicates: true }

const KITS = {
  consensus: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(PAXOS, edit), (node) => checkConsensus({ node }, { ...STRICT, ...options })),
  store: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(PAXOS, edit), (node) => checkReplicatedStore({ node }, { ...STRICT, ...options })),
  commit: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(COMMIT, edit), (_, commit) => checkAtomicCommit({ ...commit, recovers: true }, options)),
  "three-transaction commit": (options: NodeKitOptions, edit?: Edit) =>
    withProgram(
      python(NAMED_COMMIT, edit),
      (_, commit) => checkAtomicCommit({ ...commit, recovers: true, transactions: 3 }, options),
    ),
}

const LAST_VOTE_WINS: Edit = [`> state["best"]["ballot"]`, "> 0"]
const UNSAVED_VOTE: Edit = [`yield self.save(f"vote`, `self.save(f"vote`]
/** Only the nightly run has more than the first three. */
const BUGS: ReadonlyArray<readonly [kit: keyof typeof KITS, bug: string, property: string, Edit]> = [
  ["commit", "sends before saving", "agreement", ["log + sends", "sends + log"]],
  ["consensus", "ignores votes", "agreement", [`state["best"] = vote`, "pass"]],
  ["three-transaction commit", "shares a tally", "validity", ["setdefault(name", "setdefault(0"]],
  ["store", "does not save a vote", "linearizability", UNSAVED_VOTE],
  ["commit", "never polls", "progress", [`send(coordinator, "query"), timer`, ""]],
  ["consensus", "takes the last vote", "agreement", LAST_VOTE_WINS],
  ["consensus", "accepts without a promise", "agreement", [`yield self.save(f"promise`, `if type == "prepare": $&`]],
  ["consensus", "does not save a promise", "agreement", [`yield self.save(f"promise`, `self.save(f"promise`]],
  ["consensus", "does not save a vote", "agreement", UNSAVED_VOTE],
  ["consensus", "sends before saving", "agreement", [/(.*save\(f"vote.*\n)(.*\n)/, "$2$1"]],
  ["consensus", "counts a duplicate", "agreement", [` or sender in state["senders"]`, ""]],
  ["store", "takes the last vote", "linearizability", LAST_VOTE_WINS],
  ["store", "reads in one phase", "linearizability", [`if type == "accepted"`, `$& or call["method"] == "read"`]],
]

it.each(Object.entries(KITS))("the %s kit passes a correct program", async (kit, check) => {
  expect(await check({ effort: all ? 0.2 : kit === "store" ? 0.03 : 0.01 })).toMatchObject({ verdict: "passed" })
})

it.each(all ? BUGS : BUGS.slice(0, 3))(
  "the %s kit finds and replays a program that %s",
  async (kit, _, property, edit) => {
    const found = await KITS[kit]({}, edit)
    expect(found).toMatchObject({ property })
    expect(await KITS[kit]({ replay: found.replay! }, edit)).toMatchObject({ property })
  },
)

// A token ends with a checksum of its execution, so a replay that took another schedule would throw.
it.each([
  [BUGS[0], "checkAtomicCommit//5:3:1gsq412:c2iwzn:14szvgx.0:177bbm1"],
  [BUGS[1], "checkConsensus//5:3:bi58st::rn6cth.0.0.0.0.0.0.0.0:1tq6zl7"],
])("replays a token of 0.11.0 for a program: %#", async ([kit, , property, edit], replay) => {
  expect(await KITS[kit]({ replay, atomicWrites: true }, edit)).toMatchObject({ property })
})

describe("a report", () => {
  it("shows messages, saves and the write that a crash prevented, on the program's clock, and no replies", async () => {
    const { report } = await KITS.commit({}, ["log + sends", "sends + log"])
    expect(report).toMatch(/^ +1000 ms {2}coordinator.run\(\) is called/m)
    expect(report).toMatch(/ coordinator → p\d: 'prepare'; saves state = 'prepared'\n/)
    expect(report).toContain("coordinator had sent a message, but not yet written 'state'")
    expect(report).toMatch(/: timer 'wait' fires; saves state = 'aborted'\n/)
    expect(report).not.toMatch(/←|receive|FAULT \w+: *\n/)
  })

  it("says that a message has found its receiver down", async () => {
    const beating = python(`
import json, sys
for event in map(json.loads, sys.stdin):
    beats = [{"type": "send", "to": to, "message": "beat"} for to in range(3)]
    print(json.dumps(beats if event["type"] == "start" else []), flush=True)`)
    const { report } = await withProgram(beating, async (node) =>
      simulate((world) => {
        const nodes = world.cluster("n", 3, node)
        world.process("p", () => nodes[1].crash())
        return () => false
      }))
    expect(report).toContain("n0 → n1: 'beat', but n1 is down")
  })
})

describe("a program that exits", () => {
  /** The author has overlooked that a vote can be late. */
  const ASSERTING: Edit = [`    if disk:\n`, `$&        assert kind != "yes", "a vote after the decision"\n`]

  it("violates noUncaughtError, with a shrunk schedule, its stderr and a token", async () => {
    const { property, replay, report } = await KITS.commit({ without: ["crash", "lost"] }, ASSERTING)
    expect(property).toBe("noUncaughtError")
    expect(report).toContain("It requires that the program never exits.")
    expect(report).toMatch(/→ coordinator: 'yes'\ncoordinator: the program exits at the event \{"node":2,/)
    expect(report.match(/AssertionError: a vote after the decision/g)).toHaveLength(1)
    expect((await KITS.commit({ without: ["crash", "lost"], replay: replay! }, ASSERTING)).report).toBe(report)
  })

  it("is not blamed on a schedule if the events of its node do not cause the exit", async () => {
    const tired = python("for _ in range(4): input(); print([], flush=True)")
    await expect(withProgram(tired, (node) => checkConsensus({ node }))).rejects.toMatchObject({
      reason: "unrepeatable",
      message: expect.stringContaining("it exits, but not when the events of that node are repeated"),
    })
  })
})

describe("a save", () => {
  /** Each call saves a pair, and each start requires that both halves are there, or neither. */
  const check = (saves: string, options: NodeKitOptions) =>
    withProgram(
      python(`
import json, sys
for event in map(json.loads, sys.stdin):
    assert len(event.get("disk", {})) != 1
    commands = ${saves} + [{"type": "return", "id": event["id"], "value": "v1"}] if "id" in event else []
    print(json.dumps(commands), flush=True)`),
      (node) => checkConsensus({ node }, { effort: 0.002, ...options }),
    )

  it("is separated from the preceding one by a crash only with atomicWrites: false", async () => {
    const twice = `[{"type": "save", "key": key, "value": 1} for key in "ab"]`
    expect((await check(twice, { atomicWrites: true })).report).toMatch(
      /no violation[^]*consecutive writes of one step \('a', 'b'\)/,
    )
    expect((await check(twice, { atomicWrites: false })).report).toMatch(/had written 'a', but not yet written 'b'/)
  })

  it.each([
    [{ key: null, value: null, values: { a: 1 } }, { a: 1 }],
    [{ key: "", value: null, values: { a: 1 } }, { "": null, a: 1 }],
    [{ key: "a", value: 1, values: null }, { a: 1 }],
    [{ key: "a", value: 1, values: {} }, { a: 1 }],
  ])("loses nothing if it also has the unused fields of the other form: %j", (fields, saved) => {
    const [save] = commandsIn(JSON.stringify([{ type: "save", ...fields }]), "", expect.unreachable)
    expect(Object.fromEntries(entriesOf(save))).toEqual(saved)
  })

  it("persists several keys atomically", async () => {
    const { report } = await check(`[{"type": "save", "values": {"a": 1, "b": 1}}]`, { atomicWrites: false })
    expect(report).toMatch(/no violation[^]* \d+ crash/)
  })
})

describe("write and sync", () => {
  const check = (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(SYNCING_PAXOS, edit), (node) => checkConsensus({ node }, { ...STRICT, ...options }))

  /** Only the nightly run searches: `unsynced-writes` and `power-cut` find such bugs without the cost of a program. */
  const searchOrReplay = (replay: string): NodeKitOptions => all ? {} : { replay }

  it("pass a program that waits for its syncs", async () => {
    expect((await check({ effort: all ? 0.2 : 0.01 })).report).toMatch(/ passed[^]*\d loss of unsynced writes/)
  })

  it("expose a program that votes before its sync, and show the lost write", async () => {
    const early: Edit = [/self.after_sync\(\[(send\(sender, "accepted".*)\]\)/, "self.after_sync([]); yield $1"]
    const token =
      "checkConsensus//12::7hu8::5:3:muf008:a5qkk5.pis2g1.dn1xxt.a12cdh.w9p4b5.6x4unn.jixx48.1dcspf7.2hwz46.8jklcy.15hemnj.5wi431:1n5c9nh.0.0.0.0.0.0.0:1rxlnup"
    const { property, replay, report } = await check(searchOrReplay(token), early)
    expect(property).toBe("agreement")
    expect(report).toMatch(/; writes vote decree = [^]*crashes \(loses \d+ unsynced writes?: .*vote decree = /)
    expect((await check({ replay: replay! }, early)).report).toBe(report)
  })

  it("meet slow disks and a power cut, which expose a vote that a timer repeats before its sync", async () => {
    const hasty: Edit = [
      /( +yield self.after_sync\(\[(send\(sender, "accepted".*)\]\)\n)/,
      `$1        yield {"type": "timer", "name": json.dumps($2), "after": 30}
    on_timeout = on_timer
    def on_timer(self, timer):
        return self.on_timeout(timer) if timer["name"].isdigit() else [json.loads(timer["name"])]
`,
    ]
    const token = "checkConsensus//12::7hu8::5:3:1wq4mzm:bx85mk.arh82k.zkkvwx.28evgz:16tb8s4.0.0.0.2.1.0.1.0:ju1fb1"
    const { report } = await check(searchOrReplay(token), hasty)
    expect(report).toMatch(/agreement is violated[^]*disk of n\d slows down[^]*power cut at/)
  })

  it("are rejected outside a kit", async () => {
    const syncing = python(`while True: input(); print('[{"type": "sync", "name": ""}]', flush=True)`)
    const run = (node: any) =>
      simulate((world) => {
        world.cluster("n", 1, node)
        world.process("p", () => {})
      })
    await expect(withProgram(syncing, run)).rejects.toThrow("prints the command sync, which needs a kit")
  })
})

describe("an error", () => {
  const check = (node: any) => checkConsensus({ node }, { effort: 0.01 })
  const responding = (statement: string) =>
    python(
      `import json, random, sys\nsys.stdout.reconfigure(line_buffering=True)\nprint("x" * 9000, "last words", file=sys.stderr)\nfor line in sys.stdin: ${statement}`,
    )

  it.each([
    ["exits without a response", "invalid", `sys.exit()`],
    ["with a line of more than 16 MiB", "invalid", `[print("x" * 2 ** 20, end="") for _ in iter(int, 1)]`],
    ["with hello; print one JSON array", "invalid", `print("hello")`],
    [`invalid command {"type":"send"}; the types are send (to, message)`, "invalid", `print('[{"type": "send"}]')`],
    ["unknown peer", "invalid", `print('[{"type": "send", "to": 9, "message": 0}]')`],
    ["unknown call", "invalid", `print('[{"type": "return", "id": 9}]')`],
    [
      "is not deterministic",
      "unrepeatable",
      `print(json.dumps([{"type": "save", "key": "k", "value": random.random()}]))`,
    ],
  ])("says: %s, with the end of stderr", async (text, reason, statement) => {
    const error = await withProgram(responding(statement), check).catch((error) => error)
    expect(error).toMatchObject({ reason, message: expect.stringContaining(text) })
    expect(error.message).toMatch(/stderr ends with:\nx{1,2000} last words$/)
  })

  it("names a program that is silent, missing or misused", async () => {
    await expect(withProgram(["sleep", "600"], check, { stallSeconds: 0.1 })).rejects.toThrow("is silent for 0.1 s")
    await expect(withProgram(["./no-such-program"], check)).rejects.toThrow(/cannot start.*ENOENT/)
    await expect(withProgram("python3 a.py" as never, check)).rejects.toThrow("an array of strings")
    await expect(withProgram(["cat"], check, { stallSeconds: 0 })).rejects.toThrow("a positive number")
    await expect(withProgram(["cat"], async (node) => node).then(check)).rejects.toThrow("has ended; return the kit's")
  })

  it("is the only result of any malformed response", async () => {
    const fields = Object.fromEntries(
      ["to", "id", "key", "value", "values", "message", "error"].map((key) => [key, fc.jsonValue({ maxDepth: 0 })]),
    )
    const command = fc.record({ type: fc.constantFrom("send", "save", "timer", "return", "fail"), ...fields })
    const seen = { accepted: 0, rejected: 0 }
    const rejection = new Error("rejected")
    const fail = (): never => {
      throw rejection
    }
    const responses = fc.oneof(fc.string(), fc.json(), command.map((one) => JSON.stringify([one])))
    await fc.assert(
      fc.property(responses, (response) => {
        try {
          for (const command of commandsIn(response, "", fail)) if (command.type === "save") entriesOf(command)
          return ++seen.accepted > 0
        } catch (error) {
          return error === rejection && ++seen.rejected > 0
        }
      }),
      reaching(300, { accepted: 3, rejected: 100 }, () => seen),
    )
    expect(seen.rejected).toBeGreaterThan(0)
  })
})

/** A zombie has ended, even if nothing collects it, as in a container. */
const hasEnded = (pid: string): boolean =>
  /^(Z|$)/.test(spawnSync("ps", ["-o", "stat=", "-p", pid]).stdout.toString().trim())

/** Prints the id of a child of its own, and then ignores its input. */
const LAUNCHER = ["sh", "-c", "sleep 600 & echo $!; wait"]

const temporaryFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-transport-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

describe.each(Object.entries({ overNamedPipes, overThread }))("%s", (_, transport) => {
  const connect = (command: ReadonlyArray<string>, milliseconds = 60_000) => {
    const folder = temporaryFolder()
    const stderr = openSync(join(folder, "stderr"), "w")
    onTestFinished(() => closeSync(stderr))
    return transport({ command, folder, stderr, milliseconds })
  }

  it("exchanges lines that exceed a pipe's buffer, and starts the program again after an exit", async () => {
    const { close, exchange } = await connect(python("for _ in range(2): print(input(), flush=True)"))
    const text = "€".repeat(100_000)
    const responses = [text, "b", "c", "d", "e", "f", "g"].map(exchange)
    await close()
    expect(responses).toEqual([{ text }, { text: "b" }, "exited", { text: "d" }, { text: "e" }, "exited", {
      text: "g",
    }])
  })

  it("rejects a line as soon as it exceeds the limit", async () => {
    const { close, exchange } = await connect(
      python(`print("x" * ${MAX_LINE_BYTES + 1}, end="", flush=True); input(); input()`),
    )
    const response = exchange("")
    await close()
    expect(response).toBe("oversized")
  })

  it("reports a missing or silent program", async () => {
    await expect(connect(["./no-such-program"])).rejects.toThrow("ENOENT")
    const { close, exchange } = await connect(["sleep", "600"], 100)
    const response = exchange("")
    await close()
    expect(response).toBe("silent")
  })

  it("ends the children of a launcher", async () => {
    const { close, exchange } = await connect(LAUNCHER)
    const { text: pid } = exchange("") as { text: string }
    expect(hasEnded(pid)).toBe(false)
    await close()
    await expect.poll(() => hasEnded(pid), { timeout: 60_000 }).toBe(true)
  })
})

it("ends a program whose parent is killed", async () => {
  const module = new URL("../../../model-check/conformance/program/program-transport.ts", import.meta.url)
  const launch = JSON.stringify({ command: LAUNCHER, folder: temporaryFolder(), stderr: 2, milliseconds: 60_000 })
  const source = `import { transport } from "${module}"; console.log((await transport(${launch})).exchange("").text)`
  const parent = spawn(process.execPath, ["--input-type=module", "-e", source])
  const pid = String(await once(parent.stdout, "data")).trim()
  expect(hasEnded(pid)).toBe(false)
  parent.kill("SIGKILL")
  await expect.poll(() => hasEnded(pid), { timeout: 60_000 }).toBe(true)
})
