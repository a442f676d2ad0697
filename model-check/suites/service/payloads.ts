/**
 * The rows that the suites of proxies share: a call carries its caller's request, and returns the result of that request.
 *
 * @module
 */
import { aroundProxy, payloadGhosts, wasGiven } from "../../../spec/service/call-payloads.ts"
import { named, system, unordered } from "../../../src/index.ts"
import type { CallMessage } from "../../../src/service/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { configurationRows } from "../configuration-rows.ts"
import { falsySamples } from "../falsy-samples.ts"
import { type DescribedRow, holds } from "../rows.ts"

/** The rows for the proxy `name` between one caller, `c1`, and a `service`. */
export const payloadRows = <K extends { readonly calls: number }>(
  name: string,
  proxyOf: (constants: K) => AnyProcess,
  constants: K,
): ReadonlyArray<DescribedRow<K>> => {
  const requests = falsySamples(2)
  const proxied = (constants: K) =>
    system({
      name: "calls with falsy requests",
      processes: [
        named(name, proxyOf(constants)),
        ...aroundProxy(name, ["c1"], { calls: constants.calls, outages: 1, requests }),
      ],
      network: unordered(),
      ghosts: payloadGhosts(["c1"]),
    })
  const payloads = ({ always, reachable }: ReturnType<typeof proxied>) => ({
    ownRequest: always(({ given, network }) =>
      Array.from(network).every(({ message }) => {
        const sent = message as CallMessage
        return sent._tag !== "Call" || wasGiven(given.c1, sent.id, sent.request)
      })
    ),
    ownResult: always(({ given, returned }) => returned.c1.every(({ id, payload }) => wasGiven(given.c1, id, payload))),
    ...Object.fromEntries(requests.map((request) => [
      `mayReturn ${request}`,
      reachable(({ returned }) => returned.c1.some(({ payload }) => payload === request)),
    ])),
  })
  const { broken, modelWith } = configurationRows(proxied, [payloads], {})
  // dprint-ignore
  return [
    holds("falsy-payloads", "Requests and results are 0 or null, and the service fails for a while", {
      constants, model: modelWith({}, payloads),
    }),
    broken("sabotage-sample-sent", "A caller sends its first sample instead of the request that it is given", {
      constants, violates: "ownRequest", steps: 1,
      target: "c", bug: { inputs: (original, state) => original(state, { request: requests[0] }) },
    }),
    broken("sabotage-falsy-request-lost", "A request of 0 is forwarded as null", {
      constants, violates: "ownRequest", steps: 2, target: name,
      bug: { receive: { Call: (original, state, call) => original(state, { ...call, request: call.request || null }) } },
    }),
    broken("sabotage-falsy-result-lost", "A result of 0 is forwarded as null", {
      constants, violates: "ownResult", steps: 5, target: name,
      bug: {
        receive: { Answer: (original, state, answer) => original(state, { ...answer, result: answer.result || null }) },
      },
    }),
  ]
}
