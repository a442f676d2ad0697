/**
 * The identity of a search: its inputs, as named strings. Threads and runners compare their identities with each other,
 * and a resumed search compares its identity with that of its checkpoint.
 *
 * Source text does not show the values that a function closes over, so `probe.ts` and `audit.ts` compare behaviour too.
 *
 * @module
 */
import type { Action } from "../../../src/model/actions/action.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import { PREMISE } from "../../../src/model/properties/property.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import { slots } from "../../../src/model/variables/slot.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { key } from "../state/fingerprint.ts"
import { slotEncoder } from "../state/interner.ts"
import { builtInAmong } from "./built-in.ts"
import { FAIRNESS, livenessFunctions, livenessTexts } from "./liveness-identity.ts"

/**
 * Describes the inputs of a search, so that two searches can be compared. It maps each input's name to a string. A
 * string that starts with `#` is a digest.
 */
export type SearchIdentity = { readonly [name: string]: string }
const DIGEST = "#"

/** The phrases that describe a difference between two identities. */
export interface Wording {
  readonly added: string
  readonly removed: string
  readonly changed: string
  readonly both: (before: string, after: string) => string
}

const SINCE_CHECKPOINT: Wording = {
  added: "is new",
  removed: "was removed",
  changed: "has changed",
  both: (before, after) => `changed from ${before} to ${after}`,
}

/** Describes the first difference between two identities; `undefined` if they are equal. */
export const difference = (then: SearchIdentity, now: SearchIdentity, words = SINCE_CHECKPOINT): string | undefined => {
  const name = Object.keys({ ...then, ...now }).find((name) => then[name] !== now[name])
  if (name === undefined) {
    // The order of the variables must match too, because stored and transferred states refer to variables by position.
    const order = (search: SearchIdentity) => Object.keys(search).filter((name) => name.startsWith(VARIABLE)).join()
    return order(then) === order(now) ? undefined : `the order of the variables ${words.changed}`
  }
  const [before, after] = [then[name], now[name]]
  if (before === undefined) return `${name} ${words.added}`
  if (after === undefined) return `${name} ${words.removed}`
  return `${name} ${after.startsWith(DIGEST) ? words.changed : words.both(before, after)}`
}

/** A 64-bit hash of a text, in hexadecimal. */
export const digest = (text: string): string =>
  DIGEST + key(0, [], text).map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("")

/**
 * The keys of an action or a property that its digest covers. Never change this list: checkpoints store the digests.
 */
const FIELDS: ReadonlySet<string> = new Set([
  ...["parameters", "run", "fault", "fairness"],
  ...["kind", "about", "sought", "holds", "stutters", "faults", "mayEnd", "abstract", "mapping", "liveness"],
])

/** Marks the digest of an action or a property that Touchstone itself implements. */
const BUILT_IN = " built in"

/**
 * The digest of an action or a property. If its function is Touchstone's own, the digest covers only its options, and
 * not the function's source text.
 */
const digestOf = (part: Action<any> | Property, builtIn: ReadonlySet<unknown>): string => {
  const fields = Object.entries(part).filter(([name]) => FIELDS.has(name))
  if (fields.some(([, value]) => builtIn.has(value))) {
    return digest(fields.filter(([, value]) => typeof value === "string").toSorted().join("\n")) + BUILT_IN
  }
  const isText = (value: unknown) => ["string", "boolean", "function"].includes(typeof value)
  return digest(fields.map(([name, value]) => isText(value) ? `${name}: ${String(value)}` : name).join("\n"))
}

/** Lists the functions that actions and properties call, such as handlers and refinement mappings, with their names. */
const innerFunctions = (model: AnyModel): ReadonlyArray<readonly [string, Function]> => [
  ...Object.entries(model.handlers ?? {}),
  ...livenessFunctions(model),
  ...Object.entries(model.properties).flatMap(([name, property]): ReadonlyArray<readonly [string, Function]> => {
    if (property.about === "behaviours") {
      return [
        ...Object.entries(property.mapping).map(([variable, map]) => [`${name}.mapping.${variable}`, map] as const),
        ...Object.entries<Action<any>>(property.abstract.actions)
          .map(([action, { run }]) => [`${name}.abstract.${action}`, run] as const),
      ]
    }
    const sides = "holds" in property ? [PREMISE, "conclusion"].map((side) => Reflect.get(property.holds, side)) : []
    return sides.flatMap((side, at) => side ? [[`${name}.${at === 0 ? "premise" : "conclusion"}`, side] as const] : [])
  }),
]

/** Whether Touchstone implements a property, and every function that the property calls. */
export const isBuiltInProperty = (model: AnyModel, name: string): boolean => {
  const inner = innerFunctions(model).flatMap(([path, one]) => path.startsWith(`${name}.`) ? [one] : [])
  const functions = [...Object.values(model.properties[name]), ...inner].filter((value) => typeof value === "function")
  const builtIn = builtInAmong(functions)
  return functions.every((one) => builtIn.has(one))
}

/** The version of this package; empty if its `package.json` cannot be located. */
const version = (): string => {
  const { process } = globalThis
  // The call is optional, because Bun has no `findPackageJSON`.
  const path = process.getBuiltinModule("node:module").findPackageJSON?.(import.meta.url)
  if (path === undefined) return ""
  const { version } = JSON.parse(process.getBuiltinModule("node:fs").readFileSync(path, "utf8")) as { version: string }
  return version
}

const NOT_GIVEN = "not given"
const [KEEP_GOING, SEED, SYMMETRY] = ["the option keepGoing", "the seed", "the option symmetry"] as const
const AUDIT_ALL = "the option auditAll"

/** Recovers the options of a search from its identity. */
export const optionsIn = (
  search: SearchIdentity,
): Pick<SearchOptions, "auditAll" | "keepGoing" | "seed" | "symmetry"> => ({
  ...(AUDIT_ALL in search && { auditAll: true }),
  keepGoing: search[KEEP_GOING] === "true",
  seed: Number(search[SEED]),
  ...(search[SYMMETRY] !== NOT_GIVEN && { symmetry: search[SYMMETRY] === "true" }),
})

const [VERSION, VARIABLE, FUNCTION] = ["the version of Touchstone", "the variable ", "the function "]

/** In an identity, the key for an action is this prefix followed by the action's name. */
export const ACTION = "the action "

/** In an identity, the key for a property is this prefix followed by the property's name. */
export const PROPERTY = "the property "

const identity = (
  model: AnyModel,
  { auditAll, keepGoing = false, seed = 0, symmetry }: SearchOptions,
  given: SearchIdentity,
  builtIn: ReadonlySet<unknown>,
): SearchIdentity => {
  const all = slots(model.variables)
  const encode = slotEncoder(all)
  const backlog = systemPartsOf(model).longTimeouts?.backlog
  const digests = (prefix: string, parts: { readonly [name: string]: Action<any> | Property }) =>
    Object.entries(parts).map(([name, part]) => [prefix + name, digestOf(part, builtIn)])
  return {
    "the model": model.name,
    ...given,
    [SEED]: String(seed),
    [KEEP_GOING]: String(keepGoing),
    // Add this entry only if the option is set, so that checkpoints of 0.9.0 and earlier still match.
    ...(auditAll === true && { [AUDIT_ALL]: "true" }),
    ...(backlog !== undefined && { "the backlog of longTimeouts": String(backlog) }),
    [SYMMETRY]: symmetry === undefined ? NOT_GIVEN : String(symmetry),
    ...Object.fromEntries([
      ...all.map(({ kind, name, values = [] }, slot) => [
        VARIABLE + name,
        digest(`${kind} ${values.map((value) => encode(slot, value)).join("")}`),
      ]),
      ...digests(ACTION, model.actions),
      ...digests(PROPERTY, model.properties),
      ...livenessTexts(model).map(([name, text]) => [name, digest(text)]),
      ...innerFunctions(model).filter(([, inner]) => !builtIn.has(inner))
        .map(([name, inner]) => [FUNCTION + name, digest(String(inner))]),
    ]),
    "the constraint": builtIn.has(model.constraint) ? DIGEST + BUILT_IN : digest(String(model.constraint)),
  }
}

/**
 * The identity that threads and runners compare. It does not include the limits of the search.
 *
 * @param given - further inputs of the search.
 */
export const identityOf = (model: AnyModel, options: SearchOptions, given: SearchIdentity = {}): SearchIdentity => ({
  [VERSION]: version(),
  ...identity(model, options, given, new Set()),
})

/**
 * The identity that a checkpoint stores. It leaves out Touchstone's version and source text, so that a checkpoint stays
 * valid after an upgrade.
 *
 * @param stored - the identity of the checkpoint to resume, if any. Under Jest, releases up to 0.9.0 stored digests of
 *   Touchstone's own source text. The result keeps such a digest if that text is unchanged.
 */
export const storedIdentityOf = (
  model: AnyModel,
  options: SearchOptions,
  given: SearchIdentity = {},
  stored?: SearchIdentity,
): SearchIdentity => {
  const parts = [...Object.values<Action<any>>(model.actions), ...Object.values(model.properties)]
  const functions = [...parts.flatMap(Object.values), model.constraint, ...innerFunctions(model).map(([, one]) => one)]
  const now = identity(model, options, given, builtInAmong(functions.filter((value) => typeof value === "function")))
  // A stored identity with a version is in checkpoint format 2. Leave its migration to `fromFormat2`.
  if (stored === undefined || VERSION in stored) return now
  const adopted = Object.entries(identity(model, options, given, new Set())).filter(([name, text]) =>
    stored[name] === text
  )
  return { ...now, ...Object.fromEntries(adopted) }
}

/**
 * Migrates an identity from checkpoint format 2, so that it can be compared with the current identity, `now`. It
 * ignores the stored Touchstone version and the digests of built-in functions. Format 2 lacks the
 * {@link innerFunctions}, so their entries are copied from `now`. Only the audit can then detect a change in them.
 */
export const fromFormat2 = (stored: SearchIdentity, now: SearchIdentity): SearchIdentity => ({
  ...Object.fromEntries(Object.entries(stored).filter(([name]) => name !== VERSION)),
  ...Object.fromEntries(
    Object.entries(now).filter(([name, text]) =>
      name in stored ? text.startsWith(DIGEST) && text.endsWith(BUILT_IN) : name.startsWith(FUNCTION)
    ),
  ),
})

/** Like {@link difference}, but compares only what the search was asked for: the model's name, constants and options. */
export const differenceInOptions = (then: SearchIdentity, now: SearchIdentity): string | undefined => {
  const options = (search: SearchIdentity) =>
    Object.fromEntries(Object.entries(search).filter(([, text]) => !text.startsWith(DIGEST)))
  return difference(options(then), options(now))
}

/**
 * Whether the user has edited the model's code or files since a checkpoint was written. Built-in functions, variables
 * and fairness do not count, because an upgrade of Touchstone may change those. A new property always counts, because
 * the stored states were not checked against it.
 */
export const isEdited = (stored: SearchIdentity, now: SearchIdentity): boolean => {
  const then = VERSION in stored ? fromFormat2(stored, now) : stored
  // The digest of the string "undefined" is the entry of a model without a constraint.
  const isOwnCode = (text = ""): boolean =>
    text.startsWith(DIGEST) && !text.endsWith(BUILT_IN) && text !== digest(String(undefined))
  const hasNewProperty = Object.keys(now).some((name) => name.startsWith(PROPERTY) && !(name in then))
  return hasNewProperty ||
    Object.keys({ ...then, ...now }).some((name) =>
      then[name] !== now[name] && !name.startsWith(VARIABLE) && name !== FAIRNESS &&
      (isOwnCode(then[name]) || isOwnCode(now[name]))
    )
}
