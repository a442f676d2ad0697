/**
 * Runs the site's starters, with a port of our choice in place of the reader's `./port.ts`.
 *
 * Generating the runs takes most of the time. So each test of a starter generates them once, for any number of ports.
 *
 * @module
 */
import * as fc from "fast-check"
import assert from "node:assert/strict"
import { compileFunction } from "node:vm"
import ts from "typescript"
import { starterOf } from "../../docs/generator/kit-section.ts"
import * as arbitraries from "../../model-check/testing/fast-check/index.ts"
import { type Backend, type Balancer, sampleChoice } from "../../src/balance/balancer.ts"
import type { Processes, SystemDefinition } from "../../src/system/blueprint.ts"
import { entryPointSources } from "../package/entry-points.ts"
import { naiveProcess } from "../support/naive-process.ts"

/** The exports of `./port.ts`. */
export type Port = { readonly [name: string]: (...args: Array<any>) => unknown }

type Property = [arbitrary: fc.Arbitrary<unknown>, predicate: (run: unknown) => Promise<void>]

/** A starter whose runs have been generated. */
export interface Starter {
  /** The reference system; `undefined` for a balancer. */
  readonly definition: SystemDefinition<Processes> | undefined
  /** Whether some output of this port differs. If none does, the first error that the port has thrown is passed on. */
  readonly rejects: (port: Port) => Promise<boolean>
}

/** A port that runs these processes. It may leave out one of its outputs. */
export const systemPort = ({ clock, processes }: SystemDefinition<Processes>, omitted = {}): Port => ({
  createPort: (role: string) => {
    const respond = naiveProcess(role, processes.find(({ name }) => name === role)!.process, clock !== undefined)
    const port = {
      state: undefined,
      handle: (event: arbitraries.RoleEvent, now: number) => {
        const { replies, sends, state, timers } = respond({ event, now })
        port.state = state
        return { sends, replies, timers, ...omitted }
      },
    }
    return port
  },
})

/** A port that runs this balancer. */
export const balancerPort = (balancer: Balancer<any, any>): Port => ({
  createBalancer: (pool: ReadonlyArray<Backend>) => {
    let state = balancer.start(pool)
    return {
      join: (name: string) => state = balancer.join(state, name),
      leave: (name: string) => state = balancer.leave(state, name),
      choose: (healthy: ReadonlyArray<string>, random = 0) => {
        const candidates = pool.filter(({ name }) => healthy.includes(name) && state.members.includes(name))
        const request = { key: "k", candidates }
        const chosen = balancer.choose(state, request, sampleChoice(balancer.chances(state, request), random))
        state = chosen.state
        return chosen.backend
      },
    }
  },
})

/** Loads the starter of a protocol, and generates the runs of each of its tests. */
export const loadStarter = async (protocol: string, seed: number, maxRuns = Infinity): Promise<Starter> => {
  const code = starterOf(protocol)
  const tests: Array<() => Promise<void>> = []
  const trials: Array<() => Promise<void>> = []
  const current: Port = {}
  let definition: Starter["definition"]
  const test = Object.assign((_: string, _options: object, body: () => Promise<void>) => tests.push(body), {
    each: (roles: ReadonlyArray<string>) => (_: string, _options: object, body: (role: string) => Promise<void>) =>
      tests.push(...roles.map((role) => () => body(role))),
  })
  const expect = (actual: unknown) => ({
    toBe: (expected: unknown) => assert.equal(actual, expected),
    toEqual: (expected: unknown) => assert.deepEqual(actual, expected),
  })
  const sample = async ([arbitrary, predicate]: Property, { numRuns = 100 } = {}) =>
    trials.push(
      ...(await fc.sample(arbitrary, { seed, numRuns: Math.min(numRuns, maxRuns) })).map((run) => () => predicate(run)),
    )
  const stepsOf: typeof arbitraries.stepsOf = (system, role, options) => {
    definition = system.definition
    return arbitraries.stepsOf(system, role, options)
  }
  const modules: { [name: string]: object } = {
    "./port.ts": current,
    "fast-check": { ...fc, assert: sample, property: (...property: Property) => property },
    "touchstone/fast-check": { stepsOf },
    vitest: { expect, test },
  }
  for (const { fileName } of ts.preProcessFile(code).importedFiles) {
    modules[fileName] ??= await import(/* @vite-ignore */ `../../${entryPointSources.get(fileName)}`)
  }
  const compilerOptions = { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.CommonJS }
  compileFunction(ts.transpile(code, compilerOptions), ["require", "exports"])((name: string) => modules[name], {})
  for (const body of tests) await body()
  const rejects = async (port: Port): Promise<boolean> => {
    Object.assign(current, port)
    const errors: Array<unknown> = []
    for (const trial of trials) {
      try {
        await trial()
      } catch (error) {
        if (error instanceof assert.AssertionError) return true
        errors.push(error)
      }
    }
    if (errors.length > 0) throw errors[0]
    return false
  }
  return { definition, rejects }
}
