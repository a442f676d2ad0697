/**
 * The explorer: steps through a model interactively, showing the state, the enabled steps and their effects.
 *
 * It is a function from a path to a description of the state at its end. It has no position of its own, so a path can be
 * shared, retraced, or replayed after the model has changed. It uses nothing of Node, and runs in browsers too.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyState } from "../../src/model/action.ts"
import { encode } from "../../src/model/encoding.ts"
import { InvalidDefinition, isModelError } from "../../src/model/errors.ts"
import type { Model, Property } from "../../src/model/model.ts"
import { withoutView } from "../../src/model/numbers.ts"
import type { StateProperty } from "../../src/model/property.ts"
import type { PlainState, Trace } from "../../src/model/trace.ts"
import { check } from "../check/check.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../engine/step/compiled-model.ts"
import { isDecidedByWalks } from "../engine/walk/walk.ts"
import type { Expressions } from "../report/expression.ts"
import { loopWords } from "../report/forever.ts"
import { reasonOf } from "../report/reason.ts"
import { traceMarkup } from "../report/space-time-drawing.ts"
import { spaceTimeOf, type Telling } from "../report/space-time.ts"
import { stepWords } from "../report/step-words.ts"
import { changes, stateLines } from "../report/trace.ts"
import { asWritten, beginning, follow, type Gone, stepsBy, type Taken, type Way, wayText } from "../report/way.ts"
import { Claims } from "./claims.ts"
import { condition } from "./condition.ts"
import { type Narrated, narration, storyOf } from "./narration.ts"
import { type Neighbourhood, neighbourhood } from "./neighbourhood.ts"
import { type StateTable, stateTables } from "./state-tables.ts"
import { toldInRounds } from "./story-order.ts"

/** A step in words. */
export interface StepInWords {
  /** Its name in a way. */
  readonly name: string
  /** The step in generic terms: its action, message or timer. */
  readonly says: string
  /** The specification page's sentence for it, if there is one. */
  readonly sentence?: string
  /** What it changes, a line for each variable; empty where it changes nothing. */
  readonly changes: ReadonlyArray<string>
  /** Whether something goes wrong in it. */
  readonly isFault: boolean
  /** The properties that it violates, or that are false in the state to which it leads. */
  readonly violates: ReadonlyArray<string>
}

/** What a property says at the end of a way. */
export interface ClaimInWords {
  readonly name: string
  readonly kind: Property["kind"]
  /** `open`: it is about what happens in the end, or about other states, and this one does not decide it. */
  readonly verdict: "true" | "false" | "open"
  /** The property in the words of the specification page. */
  readonly meaning?: string
  /** Why it is false. */
  readonly reason?: string
}

/** What there is to see at the end of a way. */
export interface Scene {
  readonly model: string
  /** The way to here, as far as it could be gone. */
  readonly reached: Way
  /** How many steps it has, and how they went: markup, in which all texts are texts. */
  readonly steps: number
  readonly trace: string
  /** Why the rest of the way could not be gone. */
  readonly lost?: Gone["lost"]
  /** The state, a line for each variable. */
  readonly state: ReadonlyArray<string>
  /** The state, a table for each process. */
  readonly tables: ReadonlyArray<StateTable>
  /** The headline and the cause of the configuration's failure scenario on its specification page. */
  readonly story?: { readonly title: string; readonly why: string }
  /** The step after which the state was the same, the initial state being 0. */
  readonly again?: number
  /** Whether it is outside of the constraint of the model: a check goes no further. */
  readonly isOutside: boolean
  readonly claims: ReadonlyArray<ClaimInWords>
  /** The steps that can be taken: those by which something goes wrong come last. */
  readonly next: ReadonlyArray<StepInWords>
  /** The states around this one. */
  readonly near: Neighbourhood
  /** The other initial states, where there are several and no step is taken yet. */
  readonly beginnings: ReadonlyArray<StepInWords>
  /** What is wrong with the model: what may happen next is then not known. */
  readonly error?: string
  /** The way as a test. */
  readonly test: string
}

/** What somebody wants to see: a state of which an expression is true, or how a property is decided. */
export type Wanted = { readonly expression: string } | { readonly property: string }

/** Where somebody begins: the end of a way. Where a counterexample goes on for ever, it is said how. */
export interface Beginning {
  readonly way: Way
  readonly forever?: string
}

/** The shortest way to what was wanted; or why there is none, in a sentence. */
export type Found = Beginning | { readonly none: string }

/** How a test comes by the model. */
export interface Source {
  /** Its imports and definitions, a line each. */
  readonly lines: ReadonlyArray<string>
  /** The expression that is the model. */
  readonly model: string
}

/** How a test comes by a configuration of the suites that come with the package. */
export const sourceOf = (
  { configuration, constants, suite }: {
    readonly suite: string
    readonly configuration: string
    readonly constants: object
  },
): Source => ({
  lines: [
    `import { suites } from "touchstone/model-check"`,
    "",
    `const suite = suites.find(({ name }) => name === ${JSON.stringify(suite)})!`,
    `const { model } = suite.configurations.find(({ name }) => name === ${JSON.stringify(configuration)})!`,
  ],
  model: `model(${JSON.stringify(constants)})`,
})

/** So many processes have a lane each, whatever happens. */
const MOST_LANES = 8
/** So many other initial states are shown. */
const MOST_BEGINNINGS = 20
/** The steps out of so many states are remembered. */
const MOST_REMEMBERED = 10_000

/** Seconds for which somebody waits. */
const PATIENCE = 20

/** A claim whose counterexample is a state of which something is true: so the search ends with the first one. */
const never = (
  holds: (state: AnyState, parameters: { readonly [name: string]: unknown }) => boolean,
  parameters: StateProperty["parameters"] = {},
): Property => ({
  kind: "always",
  about: "states",
  sought: "counterexample",
  parameters,
  holds: (state, parameters) => !holds(state, parameters),
})

/** Steps through one model. What is learned of it makes later answers faster, and changes none. */
export class Explorer {
  readonly #model: Model<any>
  readonly #show: Expressions
  readonly #source: Source
  readonly #compiled: CompiledModel
  readonly #claims: Claims
  /** It fixes the lanes, so that they keep their places from step to step, unless there are too many to show all. */
  readonly #telling: Telling
  readonly #narrated: Narrated | undefined
  /** By the fingerprints of states. */
  readonly #steps = new Map<string, ReadonlyMap<string, CompiledStep>>()

  /**
   * @param show - functions of the state that expressions may use.
   * @param narrated - the specification page whose sentences describe the steps.
   * @throws a ModelError.
   */
  constructor(
    given: Model<any>,
    show: Expressions = {},
    source: Source = { lines: [], model: "model" },
    narrated?: Narrated,
  ) {
    this.#model = withoutView(given)
    this.#show = show
    this.#source = source
    const { processes = [] } = this.#model
    this.#narrated = narrated
    this.#telling = {
      ...processes.length > 0 && processes.length <= MOST_LANES && { lanes: processes },
      ...narrated !== undefined && narration(narrated, this.#model),
    }
    this.#compiled = new CompiledModel(this.#model)
    this.#claims = new Claims(this.#compiled)
  }

  /** What there is to see at the end of a way. What is wrong with the model is part of the answer. */
  look(given: Way): Scene {
    const way = asWritten(given)
    const { initial, lost, state, taken } = this.#follow(way)
    const here = this.#compiled.fingerprint(state)
    const again = taken.findIndex(({ before }) => this.#compiled.fingerprint(before) === here)
    const reached = lost === undefined ? way : way.slice(0, way.length - lost.steps.length)
    const trace = this.#compiled.trace(this.#compiled.initial(initial), taken.map(({ step }) => step))
    const [plain, story] = [this.#compiled.plain(state), this.#narrated && storyOf(this.#narrated)]
    const known = {
      model: this.#model.name,
      reached,
      steps: taken.length,
      trace: traceMarkup(spaceTimeOf(this.#model, trace, this.#telling)),
      ...(lost !== undefined && { lost }),
      state: stateLines(this.#model, plain),
      tables: stateTables(this.#model, plain, trace.steps.at(-2)?.state),
      ...(story !== undefined && { story: { title: story.title, why: story.why } }),
      ...(again >= 0 && { again }),
      isOutside: !this.#claims.isWithin(state),
      test: this.#test(reached, taken, state),
    }
    try {
      const next = Array.from(this.#stepsOf(state), ([name, step]) => this.#inWords({ name, step, before: state }))
      return {
        ...known,
        claims: this.#claimsAt(state, taken.at(-1)?.before),
        next: [...next.filter(({ isFault }) => !isFault), ...next.filter(({ isFault }) => isFault)],
        near: neighbourhood(state, {
          steps: (state) => this.#known(() => this.#stepsOf(state)),
          fingerprint: (state) => this.#compiled.fingerprint(state),
          isWrong: (state, before) => this.#violatedBy(state, before).length > 0,
        }),
        beginnings: taken.length > 0 ? [] : this.#beginnings(initial, state),
      }
    } catch (error) {
      if (!isModelError(error)) throw error
      return {
        ...known,
        claims: [],
        next: [],
        near: { states: [], links: [], more: 0 },
        beginnings: [],
        error: error.message,
      }
    }
  }

  /**
   * Looks for the shortest way to what somebody wants to see, on from the end of a way; for what decides a property of all behaviours, from the
   * initial states. Of those that are as short, it is one in which the least goes wrong.
   *
   * @param signal - ends the search when nobody waits any more.
   */
  find(way: Way, wanted: Wanted, signal?: AbortSignal): Effect.Effect<Found> {
    return Effect.try({
      try: () => this.#searched(way, wanted),
      catch: (error) => error instanceof Error ? error : new Error(String(error)),
    }).pipe(
      Effect.flatMap(({ from, model }) =>
        Effect.map(
          check(model, { maxSeconds: PATIENCE, ...signal !== undefined && { signal } }),
          ({ distinct, properties: [result], stopped }): Found => {
            if (result?.trace !== undefined) {
              const forever = loopWords(result.trace)
              const isAboutSteps = ["steps", "behaviours"].includes(model.properties[result.name]?.about ?? "")
              const trace = this.#narrated === undefined || from?.length
                ? result.trace
                : toldInRounds(this.#model, result.trace, isAboutSteps)
              return { way: this.wayOf(trace, from), ...forever !== undefined && { forever } }
            }
            const looked = `${distinct.toLocaleString("en")} states`
            return {
              none: stopped === undefined
                ? `Not found in any of the ${looked} reachable${from === undefined ? "" : " from here"}.`
                : `Not found in the first ${looked}; the search stopped at its limit.`,
            }
          },
        )
      ),
      Effect.catch(({ message }) => Effect.succeed({ none: message })),
    )
  }

  /** The model in which something wanted is looked for, and the way that leads to its beginning, if that is not where all begins. */
  #searched(way: Way, wanted: Wanted): { readonly model: Model<any>; readonly from: Way | undefined } {
    const { state } = this.#follow(way)
    const here = this.#compiled.plain(state)
    const name = "property" in wanted ? wanted.property : wanted.expression
    const claimed = "property" in wanted
      ? this.#model.properties[name]
      : never(condition(this.#model, this.#show, name, here))
    if (claimed === undefined) throw new InvalidDefinition({ reason: `unknown property ${name}` })
    const property = claimed.about === "states" && claimed.sought === "example"
      ? never(claimed.holds, claimed.parameters)
      : claimed
    const properties = { [name]: property }
    // What must happen in the end, or is a behaviour of another model, is judged from the beginning.
    if (property.about === "behaviours" || !isDecidedByWalks(property)) {
      return { model: { ...this.#model, properties }, from: undefined }
    }
    const { constraint, ...unbounded } = this.#model
    const bounded = constraint !== undefined && this.#claims.isWithin(state) ? this.#model : unbounded
    return { model: { ...bounded, initial: [here], properties }, from: way }
  }

  /**
   * The way that a trace goes.
   *
   * @param from - the way to where it begins, unless that is an initial state.
   * @throws InvalidDefinition where the trace is none of this model.
   */
  wayOf({ steps: [first, ...steps] }: Trace, from?: Way): Way {
    const initial = this.#initialOf(first?.state ?? {})
    const start = from ?? (initial === 0 ? [] : [beginning(initial)])
    let { state } = this.#follow(start)
    const names = steps.map(({ action, parameters }) => {
      const taken = encode([action, parameters])
      const found = [...this.#stepsOf(state)].find(([, step]) => encode([step.action, step.parameters]) === taken)
      if (found === undefined) throw new InvalidDefinition({ reason: `${action} is not a step of this model` })
      state = found[1].state
      return found[0]
    })
    return [...start, ...names]
  }

  /** Which initial state a state is. */
  #initialOf(state: PlainState): number {
    const wanted = this.#compiled.fingerprint(this.#compiled.state(state))
    const isIt = (index: number) => this.#compiled.fingerprint(this.#compiled.initial(index)) === wanted
    return Math.max(0, [...this.#model.initial.keys()].findIndex(isIt))
  }

  #follow(way: Way): Gone {
    return follow(this.#compiled, way, (state) => this.#stepsOf(state))
  }

  /** @throws a ModelError. */
  #stepsOf(state: CompiledState): ReadonlyMap<string, CompiledStep> {
    const key = this.#compiled.fingerprint(state)
    const steps = this.#steps.get(key) ?? stepsBy(this.#compiled.enabled(state))
    if (this.#steps.size >= MOST_REMEMBERED) this.#steps.clear()
    this.#steps.set(key, steps)
    return steps
  }

  #inWords({ before, name, step }: Taken): StepInWords {
    const [plain, after] = [this.#compiled.plain(before), this.#compiled.plain(step.state)]
    const sentence = this.#telling.says?.({ action: step.action, parameters: step.parameters, state: after }, plain)
    return {
      name,
      says: stepWords(this.#model, plain, step),
      ...(sentence !== undefined && { sentence }),
      changes: changes(this.#model, plain, after),
      isFault: step.isFault === true,
      violates: this.#violatedBy(step.state, before),
    }
  }

  /** What the model says of a state to which nobody has gone yet; nothing where it is at fault, which is told to who goes there. */
  #known<A>(ask: () => A): A | undefined {
    try {
      return ask()
    } catch (error) {
      if (isModelError(error)) return undefined
      throw error
    }
  }

  /** The properties that a step violates, or the state to which it leads. */
  #violatedBy(state: CompiledState, before: CompiledState | undefined): ReadonlyArray<string> {
    const decided = this.#known(() => this.#claims.decided({ before, state, next: [...this.#stepsOf(state).values()] }))
    return (decided ?? []).map(({ property }) => property)
      .filter((name) => this.#model.properties[name]?.sought === "counterexample")
  }

  /** What each property says in a state. */
  #claimsAt(state: CompiledState, before: CompiledState | undefined): ReadonlyArray<ClaimInWords> {
    const decided = new Map(
      this.#claims.decided({ before, state, next: [...this.#stepsOf(state).values()] }).map((
        one,
      ) => [one.property, one]),
    )
    const steps = [before, state].filter((state) => state !== undefined)
      .map((state) => ({ action: null, parameters: {}, state: this.#compiled.plain(state) }))
    return Object.entries(this.#model.properties).map(([name, property]): ClaimInWords => {
      const { kind, sought } = property
      const found = decided.get(name)
      const meaning = this.#narrated?.page.claims?.[name]
      const claim = { name, kind, ...(meaning !== undefined && { meaning }) }
      if (sought === "example") return { ...claim, verdict: found === undefined ? "open" : "true" }
      if (found === undefined) return { ...claim, verdict: isDecidedByWalks(property) ? "true" : "open" }
      const { parameters } = found
      const reason = reasonOf(this.#model, { name, kind, verdict: "violated", parameters, trace: { steps } })
      return { ...claim, verdict: "false", ...(reason !== undefined && { reason }) }
    })
  }

  /** The initial states beside the one in which a way begins. */
  #beginnings(initial: number, state: CompiledState): ReadonlyArray<StepInWords> {
    const here = this.#compiled.plain(state)
    const others = [...this.#model.initial.keys()].filter((index) => index !== initial)
    return others.slice(0, MOST_BEGINNINGS).map((index) => ({
      name: beginning(index),
      says: `initial state ${index + 1}`,
      changes: changes(this.#model, here, this.#compiled.plain(this.#compiled.initial(index))),
      isFault: false,
      violates: [],
    }))
  }

  /** A test that goes a way, and expects what is true of it now: the first violation, or none. */
  #test(way: Way, taken: Gone["taken"], state: CompiledState): string {
    const states = [...taken.map(({ before }) => before), state]
    const [violated] = states.flatMap((state, index) => this.#violatedBy(state, states[index - 1]))
    const { lines, model } = this.#source
    return [
      `import { expect, test } from "vitest"`,
      `import { replay } from "touchstone/testing"`,
      ...lines,
      "",
      `test(${
        JSON.stringify(violated === undefined ? "this path violates no property" : `this path violates ${violated}`)
      }, () => {`,
      `  const { difference, violation } = replay(${model}, ${JSON.stringify(wayText(way))})`,
      "  expect(difference).toBeUndefined()",
      `  expect(violation?.property).${
        violated === undefined ? "toBeUndefined()" : `toBe(${JSON.stringify(violated)})`
      }`,
      "})",
      "",
    ].join("\n")
  }
}
