/**
 * What `touchstone cluster` can be asked for: one configuration, who searches it, and what `touchstone check` takes for a breadth-first search.
 *
 * @module
 */
import { Option } from "effect"
import { Argument, type Command, Flag } from "effect/cli"
import { type CheckFlags, checkFlags } from "../check/check-flags.ts"
import { plainCheck } from "../check/plain-check.ts"

const { checkpoint, full, html, json, keepGoing, maxDepth, maxSeconds, maxStates, memory, ...others } = checkFlags(
  Argument.String("target"),
)
const { reporter, seed, sequence, set, show, symmetry } = others

export const clusterFlags = {
  target: Argument.String("suite/configuration | file").pipe(Argument.withDescription("the one model to check")),
  runners: Flag.String("runners").pipe(
    Flag.withMetavar("addresses"),
    Flag.withDescription("where all runners listen, this one too, like a:7700,b:7700; the same list for all"),
    Flag.map((text) => text.split(",").map((address) => address.trim())),
  ),
  as: Flag.String("as").pipe(
    Flag.withMetavar("address"),
    Flag.withDescription("which of them this process is; it listens there, and trusts whoever reaches that port"),
  ),
  checkpoint: checkpoint.pipe(
    Flag.withDescription("keeps the part of this runner in a folder of its own, from which the same command goes on"),
  ),
  ...{ set, maxDepth, maxStates, maxSeconds, memory, symmetry, seed, keepGoing },
  ...{ full, reporter, json, html, show, sequence },
}

/** The flags by which `touchstone check` does the same search alone. */
export const asCheck = (
  { target, ...flags }: Command.Command.Config.Infer<typeof clusterFlags>,
): CheckFlags => ({ ...plainCheck([target]), ...flags, threads: Option.some(1) })
