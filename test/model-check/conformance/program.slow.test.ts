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
import { nodesOf } from "../../../model-check/conformance/program-nodes.ts"
import { overNamedPipes, overThread } from "../../../model-check/conformance/program-transport.ts"
import { reaching } from "../../support/reaching.ts"
import { all } from "../../support/replay.ts"
import { COMMIT, type Edit, PAXOS, python } from "./subjects/programs.ts"

const KITS = {
  consensus: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(PAXOS, edit), (node) => checkConsensus({ node }, { duplicates: true, ...options })),
  store: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(PAXOS, edit), (node) => checkReplicatedStore({ node }, { duplicates: true, ...options })),
  commit: (options: NodeKitOptions, edit?: Edit) =>
    withProgram(python(COMMIT, edit), (_, commit) => checkAtomicCommit({ ...commit, recovers: true }, options)),
}

const LAST_VOTE_WINS: Edit = [`> state["best"]["ballot"]`, "> 0"]
const UNSAVED_VOTE: Edit = [`yield self.save(f"vote`, `self.save(f"vote`]
/** Only the nightly run has more than the first two. */
const BUGS: ReadonlyArray<readonly [kit: keyof typeof KITS, bug: string, property: string, Edit]> = [
  ["commit", "sends before saving", "agreement", ["log + sends", "sends + log"]],
  ["consensus", "ignores votes", "agreement", [`state["best"] = vote`, "pass"]],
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

it.each(all ? BUGS : BUGS.slice(0, 2))(
  "the %s kit finds and replays a program that %s",
  async (kit, _, property, edit) => {
    const found = await KITS[kit]({}, edit)
    expect(found).toMatchObject({ property })
    expect(await KITS[kit]({ replay: found.replay! }, edit)).toMatchObject({ property })
  },
)

describe("an error", () => {
  const check = (node: any) => checkConsensus({ node }, { effort: 0.01 })
  const responding = (statement: string) =>
    python(
      `import json, random, sys\nsys.stdout.reconfigure(line_buffering=True)\nprint("x" * 9000, "last words", file=sys.stderr)\nfor line in sys.stdin: ${statement}`,
    )

  it.each([
    ["exits without a response", "invalid", `print([]) if "start" in line else sys.exit()`],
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

  it("is the only result of any malformed response", () => {
    const fields = Object.fromEntries(
      ["to", "id", "key", "value", "message", "error"].map((key) => [key, fc.jsonValue({ maxDepth: 0 })]),
    )
    const command = fc.record({ type: fc.constantFrom("send", "save", "timer", "return", "fail"), ...fields })
    const seen = { accepted: 0, rejected: 0 }
    const rejection = new Error("rejected")
    const fail = (): never => {
      throw rejection
    }
    const responses = fc.oneof(fc.string(), fc.json(), command.map((one) => JSON.stringify([one])))
    fc.assert(
      fc.property(responses, (response) => {
        try {
          nodesOf({ exchange: () => response, fail })({ id: 0, peers: [], disk: new Map() as never })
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

  it("exchanges lines that exceed a pipe's buffer, until the program exits", async () => {
    const { close, exchange } = await connect(python("for _ in range(2): print(input(), flush=True)"))
    const text = "€".repeat(100_000)
    const responses = [text, "b", "c", "d"].map(exchange)
    await close()
    expect(responses).toEqual([{ text }, { text: "b" }, "exited", "exited"])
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
  const module = new URL("../../../model-check/conformance/program-transport.ts", import.meta.url)
  const launch = JSON.stringify({ command: LAUNCHER, folder: temporaryFolder(), stderr: 2, milliseconds: 60_000 })
  const source = `import { transport } from "${module}"; console.log((await transport(${launch})).exchange("").text)`
  const parent = spawn(process.execPath, ["--input-type=module", "-e", source])
  const pid = String(await once(parent.stdout, "data")).trim()
  expect(hasEnded(pid)).toBe(false)
  parent.kill("SIGKILL")
  await expect.poll(() => hasEnded(pid), { timeout: 60_000 }).toBe(true)
})
