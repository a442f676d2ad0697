/**
 * Errors that a web framework turns into a response, so that they reach no process.
 *
 * @module
 */
import fastify from "fastify"
import { Hono } from "hono"
import assert from "node:assert"
import { createRequire } from "node:module"
import { runInThisContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { type FetchHandler, type FetchOptions, simulate } from "../../../model-check/simulation/index.ts"

const require = createRequire(import.meta.url)
// Express has no types of its own.
const express = require("express")
const { expect: jestExpect } = createRequire(require.resolve("jest"))("expect")

type Route = () => Promise<string>
type Framework = (route: Route) => FetchHandler

const plainExpress = (route: Route) =>
  express().set("env", "test").get("/", async (_: unknown, response: any) => response.send(await route()))

/** The first of two requests succeeds, and the second runs `fail`. */
const resultOf = (framework: Framework, fail: () => unknown, options?: FetchOptions) =>
  simulate((world) => {
    let requests = 0
    world.fetch(framework(async () => (requests++ > 0 && fail(), "ok")), options)
    world.process("a", () => fetch("http://shop.test").then(() => fetch("http://shop.test")))
  })

describe.each<[string, Framework]>([
  ["Express", plainExpress],
  ["Fastify", (route) => fastify().get("/", route)],
  [
    "Hono",
    (route) => new Hono().get("/", async ({ text }) => text(await route())).onError((_, { text }) => text("", 500)),
  ],
])("the status 500 of %s", (_, framework) => {
  it.each([
    ["an expectation of Vitest", () => expect(1).toBe(2)],
    ["an expectation of Jest", () => jestExpect(1).toBe(2)],
    ["a variable that does not exist", () => runInThisContext("misspelt")],
  ])("is a violation if it comes from %s", async (__, fail) => {
    expect(await resultOf(framework, fail)).toMatchObject({ verdict: "violated", violation: { kind: "error" } })
  })

  it.each([[undefined, "incomplete"], [true, "holds"], [false, "violated"]])(
    "is judged by refusesByAssertion if it comes from node:assert: %s",
    async (refusesByAssertion, verdict) => {
      const options = refusesByAssertion === undefined ? {} : { refusesByAssertion }
      expect(await resultOf(framework, () => assert.fail("sold out"), options)).toMatchObject({ verdict })
    },
  )

  it("is no pass if it comes from a TypeError of the engine", async () => {
    expect(await resultOf(framework, () => Object(null).row.price)).toMatchObject({ verdict: "incomplete" })
  })

  it("passes if it comes from an ordinary error", async () => {
    expect(await resultOf(framework, () => JSON.parse("{"))).toMatchObject({ verdict: "holds" })
  })
})

it("lets an error handler answer node:assert with 422, but not an expectation", async () => {
  const validating: Framework = (route) =>
    plainExpress(route).use((_: unknown, __: unknown, response: any, ___: unknown) => response.sendStatus(422))
  expect(await resultOf(validating, () => assert.fail("bad input"))).toMatchObject({ verdict: "holds" })
  expect(await resultOf(validating, () => Object(null).user.name)).toMatchObject({ verdict: "holds" })
  expect(await resultOf(validating, () => jestExpect(1).toBe(2))).toMatchObject({ verdict: "incomplete" })
})
