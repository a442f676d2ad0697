/**
 * Finds the line at which a message was sent. In a protocol that passes messages, the call of a peer is in a wrapper
 * such as `send` or `broadcast`, whose line says nothing.
 *
 * @module
 */
import { placesIn } from "../base/source-place.ts"
import type { TracedStep } from "../reporting/trace.ts"

/** A distinct stack of requests: its frames, innermost first, and the types of the messages that it has sent. */
interface Site {
  readonly stack: string
  readonly places: ReadonlyArray<string>
  readonly types: ReadonlySet<string>
}

/** A line is in a wrapper if the type of its message depends on its caller. Later entries override earlier ones. */
const resolve = (sites: ReadonlyArray<Site>, depth: number): Array<readonly [stack: string, place: string]> =>
  [...Map.groupBy(sites, ({ places }) => places[depth])].flatMap(([place, group]) => {
    const called = group.filter(({ places }) => places.length > depth + 1)
    const isWrapper = group.some((one) => group.some((other) => one.types.isDisjointFrom(other.types)))
    return [...group.map(({ stack }) => [stack, place] as const), ...isWrapper ? resolve(called, depth + 1) : []]
  })

/** The stacks of the requests of a traced execution. */
export class SendSites {
  readonly #types = new Map<string, Set<string>>()

  add(stack: string, type: string): void {
    this.#types.set(stack, (this.#types.get(stack) ?? new Set<string>()).add(type))
  }

  /** Moves the place of each request out of any wrapper. */
  relocate(steps: Array<TracedStep>): void {
    const sites = Array.from(this.#types, ([stack, types]) => ({ stack, types, places: placesIn(stack) }))
    const places = new Map(resolve(sites, 0))
    for (const [index, step] of steps.entries()) {
      const { event } = step.choice
      const place = event?.kind === "request" ? places.get(event.stack!) : undefined
      if (place !== undefined) steps[index] = { ...step, place }
    }
  }
}
