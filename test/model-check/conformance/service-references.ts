/**
 * The reference saga, outbox and circuit breaker as subjects of their kits.
 *
 * @module
 */
import {
  checkBreaker,
  checkOutbox,
  checkSaga,
  hostProcess,
  type KitOptions,
} from "../../../model-check/conformance/index.ts"
import { keyValueStore } from "../../../model-check/oracle/index.ts"
import { names, range, react } from "../../../src/index.ts"
import {
  type CallMessage,
  circuitBreaker,
  keyedService,
  outboxService,
  sagaOrchestrator,
  sagaParticipant,
} from "../../../src/service/index.ts"
import type { Seed } from "./references.ts"
import { Log } from "./subjects/sagas.ts"

const SERVICES = { charge: "payment", take: "stock", ship: "shipping" } as const
type Step = keyof typeof SERVICES

const stepOf = (
  name: string,
  apply: (saga: string) => boolean = () => true,
  undo: (saga: string) => void = () => {},
) => ({
  name,
  service: SERVICES[name as Step],
  does: (_: null, saga: string) => apply(saga) ? null : undefined,
  undoes: (_: null, saga: string) => (undo(saga), null),
})

/** @param first - the number of the kit's first saga among the orders of the suite, which its seeded bugs name. */
export const saga = (seed: Seed, options?: KitOptions, first = 1) => {
  const orderOf = (id: string) => `order${Number(id.at(-1)) + first - 1}`
  const idOf = (order: string) => `saga-${Number(order.at(-1)) - first + 1}`
  const steps = Object.keys(SERVICES).map((name) => stepOf(name))
  const orchestrators = new Map(
    range(first, first + 2).map((n) => `order${n}`).map((
      saga,
    ) => [saga, seed("order", sagaOrchestrator({ saga, steps, retry: 2, deadline: 10 }))]),
  )
  const effects = new Map<string, { apply(id: string): boolean; undo(id: string): void }>()
  const participants = new Map(steps.map(({ name, service }) => {
    const step = stepOf(name, (order) => effects.get(name)!.apply(idOf(order)), (order) => {
      effects.get(name)!.undo(idOf(order))
    })
    return [name, seed(service, sagaParticipant({ self: service, initialData: null, steps: [step] }))]
  }))
  return checkSaga({
    steps: Object.keys(SERVICES),
    store: () => new Log<unknown>(),
    participant: (step) => {
      effects.set(step.name, step)
      return { receive: hostProcess(participants.get(step.name)!, { name: step.name, disk: step.disk }).receive }
    },
    orchestrator: (log, services) => {
      const drive = async (order: string, stored?: unknown) => {
        // The process expects a synchronous disk, so its messages and its reply wait for the write.
        let saved: Promise<unknown> = Promise.resolve()
        const save = (state: unknown): Promise<void> => log.put(order, state).catch(() => save(state))
        const process = hostProcess(orchestrators.get(order)!, {
          name: order,
          tick: 1_000,
          disk: {
            get: () => stored as never,
            set: (_, state) => void (saved = saved.then(() => save(state))),
            delete() {},
          },
          async send(to, message) {
            await saved
            return services[steps.findIndex(({ service }) => service === to)].receive(order, message).catch(() => [])
          },
        })
        if (stored === undefined) process.input("begin")
        else if (process.state().phase === "idle") return undefined
        const { outcome } = await process.reply()
        await saved
        return outcome === "done"
      }
      return {
        run: (id) => drive(orderOf(id)),
        recover: async () => Promise.all((await log.all()).map(([order, state]) => drive(order, state))),
      }
    },
  }, options)
}

/** The reference is a service, its database and its relay in one process. Here that process is the store. */
export const outbox = (seed: Seed, options?: KitOptions) => {
  const orders = [...range(1, 105).map((n) => `a${n}`), "b1", "b2", "c1", "c2"]
  const service = seed("service", outboxService({ self: "service", consumer: "consumer", orders }))
  let effect: (order: string) => void
  const object = {
    ...keyValueStore(),
    initial: null,
    apply: (_: null, order: string) => (effect(order), [null, null] as const),
  }
  const consumer = seed("consumer", keyedService({ object, immediate: true, keyScope: "global" }))
  return checkOutbox({
    relays: 1,
    store: () => {
      let { state } = service.start
      return {
        committed: async () => state.committed as Array<string>,
        /** Returns the messages for the consumer. */
        async step(event: any): Promise<Array<any>> {
          const reaction = react("service", service, state, event, { now: 0, from: "consumer", isDue: () => true })
          if (reaction._tag !== "Next") return []
          state = reaction.state
          return reaction.commands.flatMap((command) => command._tag === "Send" ? [command.message] : [])
        },
      }
    },
    service: (store, publish) => async (order) => {
      for (const input of ["begin", "commit"]) {
        for (const { key } of await store.step({ _tag: "Input", input, args: { order } })) await publish(order, key)
      }
    },
    relay: (store, publish) => async () => {
      const requests = await store.step({ _tag: "Timer", timer: "relay" })
      await Promise.allSettled(requests.map(async ({ key, request }) => {
        await publish(request, key)
        await store.step({ _tag: "Message", message: { _tag: "Completed", key, result: null } })
      }))
    },
    committed: (store) => store.committed(),
    consumer: ({ apply, disk }) => {
      effect = apply
      const { receive } = hostProcess(consumer, { name: "consumer", disk })
      return (request, key) => receive("service", { _tag: "KeyedRequest", key, request })
    },
  }, options)
}

/** A caller has one outstanding call, so each of the kit's calls takes the name of an idle one, if there is any. */
export const breaker = (seed: Seed, options?: KitOptions) => {
  const callers = names("c", 10)
  const process = seed(
    "breaker",
    circuitBreaker({ callers, service: "service", failures: 2, coolDown: 10, timeout: 30 }),
  )
  return checkBreaker({
    coolDown: 1_000,
    abandonsCalls: true,
    ignoresOldCalls: true,
    breaker: (service) => {
      const waiting = new Map<string, () => void>()
      const end = (caller: string): void => {
        waiting.get(caller)?.()
        waiting.delete(caller)
      }
      const host = hostProcess(process, {
        name: "breaker",
        tick: 100,
        send: (to, { caller, id }: CallMessage) =>
          to !== "service" ? end(to) : service().then(
            () => ({ _tag: "Answer", caller, id, result: null }),
            () => ({ _tag: "Failed", caller, id }),
          ),
      })
      let id = 0
      return () =>
        new Promise<void>((resolve) => {
          const caller = callers.find((name) => !waiting.has(name)) ?? callers[0]
          waiting.set(caller, resolve)
          if (host.receive(caller, { _tag: "Call", caller, id: ++id, request: null }).length > 0) end(caller)
        })
    },
  }, options)
}
