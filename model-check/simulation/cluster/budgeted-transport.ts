/**
 * The network of an exhaustive or random search: messages take no time, and the search chooses their order and, within
 * the budgets, their faults.
 *
 * @module
 */
import type { Host } from "./host.ts"
import { type Packet, Transport } from "./transport.ts"

/** Adds the choices that only nodes have to those that the agenda offers for any message. */
export class BudgetedTransport extends Transport {
  send(packet: Packet): void {
    const { controller } = this
    const { callee: { actor: sender }, deliver, fail } = packet
    if (this.isPartitioned(packet)) return this.post(packet, fail, "partitioned")
    if (packet.kind === "reply") {
      const wasUp = sender.status === "running"
      const arrive = (): void => {
        if (!wasUp || !sender.hasEnded || controller.pick(2) === 0) return deliver()
        controller.trace?.note(sender, `${sender.name} crashed before it sent that reply, so the call fails`)
        fail()
      }
      return this.post(packet, arrive, undefined, undefined, fail)
    }
    const arrive = (): void => {
      if (this.#spends("duplicate", packet)) this.post(packet, arrive, "duplicate")
      deliver()
    }
    this.post(packet, arrive, undefined, undefined, () => {
      // The caller gives up, but the request still arrives: at this instant, or at a later one.
      if (this.#spends("late", packet)) {
        this.post(packet, arrive, "late", controller.pick(2) === 0 ? undefined : controller.agenda.delay())
      }
      fail()
    })
  }

  crashesBeforeWrite(host: Host): boolean {
    const { controller } = this
    if (controller.agenda.budgets.crash === 0 || controller.pick(2) === 0) return false
    controller.agenda.budgets.crash--
    host.crash()
    host.restartAsChosen()
    return true
  }

  #spends(fault: "duplicate" | "late", { caller }: Packet): boolean {
    const { controller } = this
    if (caller.isReliable || controller.agenda.budgets[fault] === 0 || controller.pick(2, fault) === 0) return false
    controller.agenda.budgets[fault]--
    controller.injected(fault, caller.name)
    return true
  }
}
