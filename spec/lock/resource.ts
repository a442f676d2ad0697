/**
 * # The use of a resource
 *
 * The purpose of a lock: a client that reads and then writes the resource has exclusive use of it in between. These
 * properties are about what the resource *does*, not what its users believe. Follows Kleppmann, *How to do distributed
 * locking* (2016), and Berenson et al., *A Critique of ANSI SQL Isolation Levels* (SIGMOD 1995), for lost updates.
 *
 * A resource is a process that observes its `value`. It responds to a read with `Value`, and to a write with `Written`.
 * The specification reads these responses, so rejected requests do not count.
 *
 * @module
 */
import { Schema } from "effect"
import { type Always, type GhostStep, type Language, type Processes, type RecordOf } from "../../src/index.ts"
import { withGhost } from "../with-ghost.ts"

/** The state of a resource that clients read and write. */
interface Resource {
  readonly value: unknown
}

type Step = GhostStep<Resource>

/** The client to which a resource sends this kind of response in this step, if any. */
const recipientOf = ({ reaction: { commands } }: Step, answer: "Value" | "Written"): string | undefined =>
  commands.flatMap((command) => command._tag === "Send" && command.message._tag === answer ? [command.to] : [])[0]

/**
 * The names of a system's resources: the processes that observe `value`.
 *
 * @category Leases
 */
export const resourcesOf = ({ definition }: { readonly definition: { readonly processes: Processes } }) =>
  definition.processes
    .filter(({ process }) => (process.observed as ReadonlyArray<string>).includes("value"))
    .map(({ name }) => name)

/**
 * The ghost state of a resource: the last client that started to use it, and whether another client has ever written it
 * instead.
 */
const Sections = Schema.Struct({ last: Schema.NullOr(Schema.String), interleaved: Schema.Boolean })

/**
 * Adds the ghost variable that {@link exclusiveAtResource} needs: the current user of each resource.
 *
 * @category Leases
 */
export const withSections = withGhost("sections", resourcesOf, {
  schema: Sections,
  initial: { last: null, interleaved: false },
  next: ({ interleaved, last }, step: Step) => {
    const writer = recipientOf(step, "Written")
    return {
      last: recipientOf(step, "Value") ?? last,
      interleaved: interleaved || (writer !== undefined && writer !== last),
    }
  },
})

/**
 * The ghost variable of {@link withSections}.
 *
 * @category Leases
 */
export type SectionVariables = { readonly sections: RecordOf<string, typeof Sections> }

/**
 * Mutual exclusion at the resource: the operations of different users never interleave. A client's use starts with its
 * read, and lasts until another client reads. After that, the earlier client's write is never accepted.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `exclusiveAtResource` | the operations of different holders never interleave | `∀ c : writeAccepted(c) ⇒ no other client has read since the read of c` |
 *
 * @category Leases
 */
export const exclusiveAtResource = (
  system: Pick<Language<SectionVariables>, "always"> & { readonly definition: { readonly processes: Processes } },
): Always =>
  system.always({ resource: resourcesOf(system) }, (s, { resource }) => s.sections[resource]?.interleaved === false)

/**
 * The ghost state of a resource: the clients that have read its current value, and whether any other client ever
 * overwrote it.
 */
const Readers = Schema.Struct({ readers: Schema.Array(Schema.String), lost: Schema.Boolean })

/**
 * Adds the ghost variable that {@link noLostUpdate} needs: the readers of each resource's current value.
 *
 * @category Leases
 */
export const withReaders = withGhost("readers", resourcesOf, {
  schema: Readers,
  initial: { readers: [], lost: false },
  next: (before, step: Step) => {
    const reader = recipientOf(step, "Value")
    const writer = recipientOf(step, "Written")
    if (reader !== undefined) return { ...before, readers: [...new Set([...before.readers, reader])].toSorted() }
    // The writer knows the new value.
    if (writer !== undefined) return { readers: [writer], lost: before.lost || !before.readers.includes(writer) }
    return before
  },
})

/**
 * The ghost variable of {@link withReaders}.
 *
 * @category Leases
 */
export type ReaderVariables = { readonly readers: RecordOf<string, typeof Readers> }

/**
 * No update is lost: a client has read the value that it overwrites. Other clients may read it too, as long as they do
 * not write, so this also applies to version checks without a lock. It follows from {@link exclusiveAtResource} if
 * every client reads before it writes.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `noLostUpdate` | no update is lost | `∀ c : overwrites(c, value) ⇒ c ∈ readers(value)` |
 *
 * @category Leases
 */
export const noLostUpdate = (
  system: Pick<Language<ReaderVariables>, "always"> & { readonly definition: { readonly processes: Processes } },
): Always => system.always({ resource: resourcesOf(system) }, (s, { resource }) => s.readers[resource]?.lost === false)
