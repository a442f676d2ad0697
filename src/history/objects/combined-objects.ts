/**
 * Combines the specifications of objects that are used in one run, such as a lock and the resource that it guards.
 *
 * @module
 */
import { Record } from "effect"
import { InvalidDefinition } from "../../model/errors.ts"
import { isBuiltIn, markBuiltIn } from "../built-in.ts"
import { compactFormOf, hasCompactForm, withCompactForm } from "../compact-form.ts"
import type { AnyObject } from "../guarded-object.ts"
import { type OperationSchemas, operationSchemasOf, withOperationSchemas } from "../operation-schemas.ts"
import type { NondeterministicObject, SequentialObject } from "../sequential-object.ts"
import { nextStates } from "../transitions.ts"

/** The operation type of a specification. */
type OperationOf<O> = O extends NondeterministicObject<any, infer Operation, any> ? Operation
  : O extends SequentialObject<any, infer Operation, any> ? Operation
  : never

/** The result type of a specification. */
type ResultOf<O> = O extends NondeterministicObject<any, any, infer Result> ? Result
  : O extends SequentialObject<any, any, infer Result> ? Result
  : never

/**
 * The name and state of one of the {@link combinedObjects}; `null` until it is changed.
 *
 * @category Combining specifications
 */
export type CombinedObjectState = { readonly object: string; readonly state: unknown } | null

/**
 * Combines specifications with distinct operation tags into one, such as a lock and the resource that it guards. The
 * combined history is linearizable if each object's is (Herlihy and Wing 1990, theorem 1), so each is checked
 * separately.
 *
 * @param objects - the specifications, by the names to use in explanations.
 * @throws InvalidDefinition if two objects share an operation tag, or one does not declare its operations.
 *
 * @example
 * ```ts
 * import { explain, fencedLock, fencedResource, judge, operationsOf, combinedObjects } from "touchstone/oracle"
 *
 * const access = (process: string, token: number) => [
 *   { process, _tag: "Invoked" as const, operation: { _tag: "Access" as const, token } },
 *   { process, _tag: "Ok" as const, result: { _tag: "AccessOk" as const, accepted: true } },
 * ]
 * // The disk has accepted the token 1 after 2.
 * const history = operationsOf([...access("bob", 2), ...access("ann", 1)])
 * const verdict = judge(combinedObjects({ lock: fencedLock(), disk: fencedResource() }), history)
 * explain(verdict).startsWith("No order of the operations on disk explains the results.") // => true
 * ```
 *
 * @category Combining specifications
 */
export const combinedObjects = <O extends { readonly [name: string]: AnyObject }>(
  objects: O,
): NondeterministicObject<CombinedObjectState, OperationOf<O[keyof O]>, ResultOf<O[keyof O]>> => {
  const owners = new Map<string, string>()
  const schemas = new Map<string, OperationSchemas>()
  for (const [name, object] of Object.entries(objects)) {
    const own = operationSchemasOf(object)
    if (own === undefined) {
      throw new InvalidDefinition({ reason: `${name} does not declare its operations; check it separately` })
    }
    schemas.set(name, own)
    for (const tag of Object.keys(own.operations)) {
      const other = owners.get(tag)
      if (other !== undefined) {
        throw new InvalidDefinition({
          reason: `${other} and ${name} both have an operation ${tag}; check them separately`,
        })
      }
      owners.set(tag, name)
    }
  }
  const nameOf = ({ _tag }: { readonly _tag: string }): string => owners.get(_tag) as string
  const objectOf = (operation: { readonly _tag: string }): AnyObject => objects[nameOf(operation)]
  const timed = Object.values(objects).flatMap((object) => "step" in object ? object.timed ?? [] : [])[0]
  const combined: NondeterministicObject<CombinedObjectState, any, any> = {
    initial: null,
    part: (operation) => {
      const part = objectOf(operation).part?.(operation)
      return part === undefined ? nameOf(operation) : `${nameOf(operation)} ${part}`
    },
    isQuery: (operation) => objectOf(operation).isQuery?.(operation) ?? false,
    ...(timed !== undefined && { timed }),
    owned: {
      by: (one) => {
        const object = one === null ? undefined : objects[one.object]
        return object !== undefined && "step" in object ? object.owned?.by(one?.state) ?? null : null
      },
      lost: (one) => one,
    },
    step: (one, operation, answer, during) => {
      const object = objectOf(operation)
      const state: unknown = one === null ? object.initial : one.state
      const states = nextStates(object, state, operation, answer, during)
      if (object.isQuery?.(operation) === true) return states.length > 0 ? [one] : []
      return states.map((state) => ({ object: nameOf(operation), state }))
    },
  }
  if (Object.values(objects).some(hasCompactForm)) {
    withCompactForm(() => combinedObjects(Record.map(objects, compactFormOf)), combined)
  }
  return withOperationSchemas({
    operations: Object.assign({}, ...Array.from(schemas.values(), ({ operations }) => operations)),
    results: Object.assign({}, ...Array.from(schemas.values(), ({ results }) => results)),
    owners,
    known: Array.from(schemas.values()).flatMap(({ known = [] }) => known),
    named: (operation, answer) => schemas.get(nameOf(operation))?.named?.(operation, answer),
  }, markBuiltIn(combined, Object.values(objects).every(isBuiltIn)))
}
