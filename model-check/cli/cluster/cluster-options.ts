/**
 * The options of a cluster, from the flags of `touchstone cluster`.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { readFileSync } from "node:fs"
import type { ClusterOptions } from "../../cluster/join.ts"
import { UsageError } from "../usage-error.ts"
import type { ClusterFlags } from "./cluster-flags.ts"

const read = (flag: string, file: Option.Option<string>): Effect.Effect<string, UsageError> =>
  Option.isNone(file)
    ? new UsageError(`--${flag} is missing; mutual TLS requires --tls-cert, --tls-key and --tls-ca`)
    : Effect.try({
      try: () => readFileSync(file.value, "utf8"),
      catch: (cause) => new UsageError(`--${flag} cannot be read: ${(cause as Error).message}`),
    })

/** Reads the certificates, if any; fails with {@link UsageError}. */
export const clusterOptions = Effect.fnUntraced(function*(flags: ClusterFlags) {
  const { as, listen, runners, secretFile, tlsCa, tlsCert, tlsKey } = flags
  const hasCertificates = [tlsCert, tlsKey, tlsCa].some(Option.isSome)
  if (hasCertificates && Option.isSome(secretFile)) {
    return yield* new UsageError("--secret-file and certificates cannot be used together; choose one")
  }
  const options: ClusterOptions = {
    runners,
    self: as,
    listen: Option.getOrUndefined(listen),
    secretFile: Option.getOrUndefined(secretFile),
    tls: hasCertificates
      ? yield* Effect.all({ cert: read("tls-cert", tlsCert), key: read("tls-key", tlsKey), ca: read("tls-ca", tlsCa) })
      : undefined,
  }
  return options
})
