/**
 * The messages of replicated services that their receivers ignore forever. Only the model checker uses these
 * declarations, and it verifies them.
 *
 * A rule that rests on volatile state is void after a crash, and every rule is void after the loss of a disk.
 *
 * @module
 */
import type { Processes } from "../system/blueprint.ts"
import { type Fault, type Faults, plan } from "../system/faults/fault.ts"
import type { StateOf } from "../system/process/process.ts"
import type { serviceClient, ServiceMessage } from "./client.ts"
import { UNKNOWN_VIEW } from "./unknown-view.ts"
import type { viewService } from "./view-service.ts"
import type { ViewMessage } from "./view.ts"

/** Whether a message is obsolete. `mayRestart` says whether the receiver can lose its volatile state. */
export type ObsoleteRule<S = any, M = any> = (
  state: S,
  message: M,
  context: { readonly from: string; readonly mayRestart: boolean },
) => boolean

/** The same processes, with the declarations that are valid under these faults. */
export const declaringObsolete = <L extends Processes>(
  processes: L,
  faults: Faults,
  ruleOf: (name: string) => ObsoleteRule | undefined,
): L => {
  const planned = plan(faults, processes.map(({ name }) => name))
  return processes.map((named) => {
    const suffers = (fault: Fault) => planned.some(({ kind, of }) => kind === fault && of.includes(named.name))
    const rule = ruleOf(named.name)
    if (rule === undefined || suffers("replacement")) return named
    const mayRestart = suffers("crashRecovery")
    const obsolete = (state: unknown, message: unknown, { from }: { readonly from: string }) =>
      rule(state, message, { from, mayRestart })
    return { ...named, process: { ...named.process, obsolete } }
  }) as Processes as L
}

/**
 * A client ignores old views, and the responses to its completed requests.
 *
 * @param expires - whether sessions expire. The client then probes for one, and any response answers the probe.
 */
export const obsoleteAtClient = (
  expires: boolean,
): ObsoleteRule<StateOf<ReturnType<typeof serviceClient>>, typeof ServiceMessage.Type | typeof ViewMessage.Type> =>
({ asked, view, waiting }, message, { mayRestart }) => {
  if (message._tag === "NewView") return message.view.number <= view.number
  if (message._tag !== "Response" || expires || mayRestart || asked === null) return false
  return message.sequence < asked.sequence || (message.sequence === asked.sequence && !waiting)
}

/** The view service ignores what servers report about earlier views. */
export const obsoleteAtViewService: ObsoleteRule<StateOf<ReturnType<typeof viewService>>, typeof ViewMessage.Type> = (
  { view },
  message,
) =>
  message._tag !== "NewView" && message._tag !== "StateQuery" && message.view !== UNKNOWN_VIEW &&
  message.view < view.number
