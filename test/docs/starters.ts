/**
 * Runs the site's starters, with a port of our choice in place of the reader's `./port.ts`.
 *
 * Generating the runs takes most of the time. So each test of a starter generates them once, for any number of ports,
 * and in batches, until they expose the port.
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
import { models } from "../support/replay.ts"

/** The exports of `./port.ts`. */
export type Port = { readonly [name: string]: (...args: Array<any>) => unknown }

type Property = [arbitrary: fc.Arbitrary<unknown>, predicate: (run: unknown) => Promise<void>]

/** Compares the current port with one run. */
type Trial = () => Promise<void>

/** The number of batches into which the runs of each test are divided. */
const BATCHES = 20

/** A starter that has been loaded. */
export interface Starter {
  /** The reference system; `undefined` for a balancer. */
  readonly definition: SystemDefinition<Processes> | undefined
  /** Whether some output of this port differs. If none does, the first error that the port has thrown is passed on. */
  readonly rejects: (port: Port) => Promise<boolean>
  /** Whether this port agrees with all runs that `rejects` has needed, and with at least the share of this tier. */
  readonly accepts: (port: Port) => Promise<boolean>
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

/** Loads the starter of a protocol. */
export const loadStarter = async (protocol: string, seed: number, maxRuns = Infinity): Promise<Starter> => {
  const code = starterOf(protocol)
  const tests: Array<() => Promise<void>> = []
  const samplers: Array<(batch: number) => Promise<ReadonlyArray<Trial>>> = []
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
  const sample = ([arbitrary, predicate]: Property, { numRuns = 100 } = {}) =>
    samplers.push(async (batch) => {
      const [from, to] = [batch, batch + 1].map((at) => Math.ceil(Math.min(numRuns, maxRuns) * at / BATCHES))
      const runs = await fc.sample(arbitrary, { seed, path: String(from), numRuns: to - from })
      return runs.map((run) => () => predicate(run))
    })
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
  const batches: Array<ReadonlyArray<Trial>> = []
  const generate = async (batch: number): Promise<ReadonlyArray<Trial>> =>
    (await Array.fromAsync(samplers, (sampler) => sampler(batch))).flat()
  const differs = async (port: Port, batchCount: number): Promise<boolean> => {
    Object.assign(current, port)
    const errors: Array<unknown> = []
    for (let batch = 0; batch < batchCount; batch++) {
      for (const trial of batches[batch] ??= await generate(batch)) {
        try {
          await trial()
        } catch (error) {
          if (error instanceof assert.AssertionError) return true
          errors.push(error)
        }
      }
    }
    if (errors.length > 0) throw errors[0]
    return false
  }
  return {
    definition,
    rejects: (port) => differs(port, BATCHES),
    accepts: async (port) => !await differs(port, Math.max(batches.length, Math.min(BATCHES, models(BATCHES)))),
  }
}
