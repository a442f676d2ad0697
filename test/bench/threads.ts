/**
 * `npm run bench -- threads [--rounds N] [--release FOLDER] [NAME…]`: the elapsed seconds of `touchstone check` on one
 * thread, on two, and by default, for the models whose names contain a `NAME`. `FOLDER` is a built checkout of another
 * version. Run it on an idle machine.
 *
 * Runs alternate, and the minimum is reported, since background load affected it least.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import type { CheckResult } from "../../model-check/report/reporters/result-schema.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"

const { positionals, values: { release, rounds } } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: "string", default: "3" }, release: { type: "string" } },
})
if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`--rounds must be a positive integer, not ${rounds}`)

/** Models in a user's file. Unlike a shipped configuration, they do not tell the command how many states to expect. */
const FILES: { readonly [name: string]: string } = {
  "a file with Stateright's Paxos, 3 clients": `import { paxosRegister } from "touchstone/spec/stateright"
    export const model = paxosRegister({ clients: 3 })`,
  "a file with PaxosCommit, 2 RMs": `import { PaxosCommit } from "touchstone/spec/tla"
    export const model = PaxosCommit({ rms: 2, acceptors: 3, ballots: 2 })`,
  "a file with TwoPhase, 9 RMs": `import { TwoPhase } from "touchstone/spec/tla"
    export const model = TwoPhase({ rms: 9 })`,
}
const SHIPPED = [
  "commit/paxos-commit/ballot-given-up-1-F1",
  "replication/abd-register/two-readers-3",
  "consensus/multi-paxos/two-entries-asked-of-all",
  "commit/paxos-commit/participant-stops-3-F1",
]
const THREADS = [["--threads", "1"], ["--threads", "2"], []]

const measured = (checkout: string, args: ReadonlyArray<string>) => {
  const start = performance.now()
  const output = execFileSync(process.execPath, [commandOf(checkout), "check", ...args, "--json"], {
    encoding: "utf8",
    stdio: "pipe",
  })
  return { seconds: (performance.now() - start) / 1_000, distinct: (JSON.parse(output) as CheckResult).distinct }
}

const row = (checkout: string, target: string): ReadonlyArray<string> => {
  const all = Array.from({ length: Number(rounds) }, () => THREADS.map((flag) => measured(checkout, [target, ...flag])))
  const counts = [...new Set(all.flat().map(({ distinct }) => distinct))]
  if (counts.length > 1) throw new Error(`${target} has ${counts.join(" or ")} states`)
  const [one, ...others] = THREADS.map((_, index) => Math.min(...all.map((round) => round[index].seconds)))
  return [count(counts[0]), one.toFixed(1), ...others.flatMap((other) => [other.toFixed(1), (other / one).toFixed(2)])]
}

const names = [...Object.keys(FILES), ...SHIPPED]
const chosen = names.filter((name) => positionals.length === 0 || positionals.some((part) => name.includes(part)))
if (chosen.length === 0) throw new Error(`no such model; there are:\n${names.join("\n")}`)

const folder = mkdtempSync(join(tmpdir(), "touchstone-threads-"))
try {
  const file = join(folder, "model.ts")
  const rows = chosen.flatMap((name) => {
    console.error(`measuring ${name}`)
    if (name in FILES) writeFileSync(file, FILES[name])
    return checkouts(release)
      .map((
        checkout,
        index,
      ) => [index === 0 ? name : "  in the release", ...row(checkout, name in FILES ? file : name)])
  })
  console.log(columns(["model", "states", "one thread", "two", "ratio", "default", "ratio"], rows))
} finally {
  rmSync(folder, { recursive: true })
}
