/**
 * The breadth-first search that a programmer would write for any design. It keeps parents for a trace, and audits nothing.
 *
 * @module
 */

/** A state machine with one invariant. */
export interface Design {
  readonly name: string
  readonly variables: any
  readonly initial: any
  readonly actions: Record<string, [parameters: Record<string, ReadonlyArray<unknown>>, (s: any, args: any) => any]>
  readonly invariant: (s: any) => boolean
}

const keyOf = (value: any): string => {
  if (typeof value !== "object" || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(keyOf)}]`
  // An `Option` is iterable too, but has a tag. Any other iterable is a set or a map.
  if (Symbol.iterator in value && !("_tag" in value)) return `<${[...value].map(keyOf).toSorted()}>`
  return `{${Object.keys(value).toSorted().map((key) => `${key}:${keyOf(value[key])}`)}}`
}

/** Returns the number of reachable states, and throws if one violates the invariant. */
export const plainSearch = ({ actions, initial, invariant }: Design): number => {
  const instances = Object.values(actions).flatMap(([parameters, step]) =>
    Object.entries(parameters)
      .reduce((all, [name, values]) => all.flatMap((args) => values.map((value) => ({ ...args, [name]: value }))), [{}])
      .map((args) => ({ args, step }))
  )
  const parents = new Map([[keyOf(initial), ""]])
  for (let level = [[keyOf(initial), initial]]; level.length > 0;) {
    const next = []
    for (const [parent, state] of level) {
      if (!invariant(state)) throw new Error(`the invariant is violated in ${parent}`)
      for (const { args, step } of instances) {
        const update = step(state, args)
        if (!update) continue
        const successor = { ...state, ...update }
        const key = keyOf(successor)
        if (parents.has(key)) continue
        parents.set(key, parent)
        next.push([key, successor])
      }
    }
    level = next
  }
  return parents.size
}
