/**
 * The flags of `touchstone cluster`: one configuration, the runners, and the breadth-first flags of `touchstone check`.
 *
 * @module
 */
import { Option } from "effect"
import { Argument, type Command, Flag } from "effect/cli"
import { optionsWith } from "../../check/options.ts"
import { type CheckFlags, sharedFlags } from "../check/check-flags.ts"
import { plainCheck } from "../check/plain-check.ts"
import { fileFlag, optional } from "../flags.ts"

export const clusterFlags = {
  target: Argument.String("suite/configuration | file").pipe(Argument.withDescription("the model to check")),
  runners: Flag.String("runners").pipe(
    Flag.withMetavar("addresses"),
    Flag.withDescription(
      "addresses of all runners, including this one, such as a:7700,b:7700; identical on every runner",
    ),
    Flag.map((text) => text.split(",").map((address) => address.trim())),
  ),
  as: Flag.String("as").pipe(
    Flag.withMetavar("address"),
    Flag.withDescription("this runner's address in --runners; also the default for --listen"),
  ),
  listen: optional(
    Flag.String("listen").pipe(Flag.withMetavar("address")),
    "address to listen on: a host such as 0.0.0.0, or host:port",
  ),
  // The secret is read from a file, because other users can see the arguments of a process.
  secretFile: fileFlag(
    "secret-file",
    "file with the shared secret that authenticates and encrypts connections (default: TOUCHSTONE_SECRET or TOUCHSTONE_SECRET_FILE)",
  ),
  tlsCert: fileFlag("tls-cert", "this runner's certificate (PEM), for mutual TLS instead of a shared secret"),
  tlsKey: fileFlag("tls-key", "the private key of that certificate"),
  tlsCa: fileFlag("tls-ca", "the certificate authority that signed the certificates of all runners"),
  checkpoint: sharedFlags("checkpoint").checkpoint.pipe(
    Flag.withDescription("writes this runner's checkpoints to its own folder; rerun the same command to resume"),
  ),
  ...sharedFlags("set", ...optionsWith("cluster")),
  ...sharedFlags("verbose", "full", "reporter", "json", "html", "show", "sequence"),
}

/** The parsed flags of `touchstone cluster`. */
export type ClusterFlags = Command.Command.Config.Infer<typeof clusterFlags>

/** The equivalent flags of a single-process `touchstone check`. */
export const asCheck = (
  { target, ...flags }: ClusterFlags,
): CheckFlags => ({ ...plainCheck([target]), ...flags, threads: Option.some(1) })
