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

/** A flag that names a file to read. Secrets are never arguments, which other users can see. */
const file = (name: string, description: string) =>
  Flag.String(name).pipe(Flag.withMetavar("file"), Flag.withDescription(description), Flag.optional)

export const clusterFlags = {
  target: Argument.String("suite/configuration | file").pipe(Argument.withDescription("the one model to check")),
  runners: Flag.String("runners").pipe(
    Flag.withMetavar("addresses"),
    Flag.withDescription("where all runners listen, this one too, like a:7700,b:7700; the same list for all"),
    Flag.map((text) => text.split(",").map((address) => address.trim())),
  ),
  as: Flag.String("as").pipe(
    Flag.withMetavar("address"),
    Flag.withDescription("which of them this process is; it listens there, unless --listen is given"),
  ),
  listen: Flag.String("listen").pipe(
    Flag.withMetavar("address"),
    Flag.withDescription("where to listen instead: a host, like 0.0.0.0, or a host and a port"),
    Flag.optional,
  ),
  secretFile: file(
    "secret-file",
    "holds the secret that authenticates and encrypts connections; TOUCHSTONE_SECRET or TOUCHSTONE_SECRET_FILE if not given",
  ),
  tlsCert: file("tls-cert", "this runner's certificate (PEM), for mutual TLS in place of a secret"),
  tlsKey: file("tls-key", "the private key of that certificate"),
  tlsCa: file("tls-ca", "the authority that signed the certificates of all runners"),
  checkpoint: checkpoint.pipe(
    Flag.withDescription("keeps the part of this runner in a folder of its own, from which the same command goes on"),
  ),
  ...{ set, maxDepth, maxStates, maxSeconds, memory, symmetry, seed, keepGoing },
  ...{ full, reporter, json, html, show, sequence },
}

/** What was asked for. */
export type ClusterFlags = Command.Command.Config.Infer<typeof clusterFlags>

/** The flags by which `touchstone check` does the same search alone. */
export const asCheck = (
  { target, ...flags }: ClusterFlags,
): CheckFlags => ({ ...plainCheck([target]), ...flags, threads: Option.some(1) })
