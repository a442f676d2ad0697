/**
 * Runs `touchstone prove`.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { statSync } from "node:fs"
import { extname, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { type Proof, proofsIn } from "../../../src/system/proof.ts"
import type { ProveOptions } from "../../proof/options.ts"
import { proveAll } from "../../proof/prove.ts"
import { proofText } from "../../proof/text.ts"
import { ExitStatus } from "../../report/exit-status.ts"
import { isPlace } from "../load/argument.ts"
import { reasonOf } from "../load/model-file.ts"
import { loadModule } from "../load/module-loader.ts"
import { Refused } from "../refusal.ts"

/** The version of the JSON output. */
const FORMAT = 1

/** The prover's thread loads a user's files as this one does. */
const LOADER = new URL(`../load/module-loader${extname(new URL(import.meta.url).pathname)}`, import.meta.url).href

const shipped = Effect.promise(async () => (await import("../../suites/proofs.ts")).proofs)

const proofsOfFile = Effect.fnUntraced(function*(path: string) {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
    return yield* new Refused(`${path}: there is no such file`)
  }
  const module = yield* Effect.tryPromise({
    try: () => loadModule(pathToFileURL(resolve(path))),
    catch: (error) => new Refused(`${path}: it cannot be loaded: ${reasonOf(error)}`),
  })
  const found = proofsIn(module)
  return found.length > 0 ? found : yield* new Refused(`${path}: it exports no proof; export the result of proof(…)`)
})

const proofsOfSuite = Effect.fnUntraced(function*(target: string) {
  const all = yield* shipped
  const found = all.filter(({ name }) => name === target || name.slice(name.indexOf("/") + 1) === target)
  if (found.length > 0) return found
  return yield* new Refused(
    `there is no proof named ${target}; expected a file, or one of: ${all.map(({ name }) => name).join(", ")}`,
  )
})

/** Proves the targets and prints the results. The exit status is 0 only if all are proved. */
export const proveTargets = Effect.fnUntraced(function*(
  { json, targets, ...options }: ProveOptions & { readonly json: boolean; readonly targets: ReadonlyArray<string> },
) {
  const proofs: Array<Proof> = targets.length === 0 ? [...yield* shipped] : []
  for (const target of targets) proofs.push(...yield* isPlace(target) ? proofsOfFile(target) : proofsOfSuite(target))
  const console = yield* Console.Console
  const results = yield* proveAll([...new Set(proofs)], options, {
    loader: LOADER,
    onResult: (result) => json || console.log(`${proofText(result)}\n`),
  }).pipe(Effect.mapError(({ message }) => new Refused(message)))
  const proved = results.filter(({ verdict }) => verdict === "proved").length
  console.log(
    json ? JSON.stringify({ format: FORMAT, proofs: results }, null, 2) : `${proved} of ${results.length} proved`,
  )
  if (proved < results.length) process.exitCode = ExitStatus.notAsExpected
})
