/**
 * Seeded bugs in the order services, shared by the suite and by the conformance test that runs real services.
 *
 * @module
 */
import { type AnyProcess, composedProcess } from "../../../../src/index.ts"
import { mapCommands, type SeededChange } from "../../sabotage.ts"

const hasFailed = ({ result }: { readonly result: unknown }): boolean => Object(result)._tag === "OperationFailed"

const isCommitting = (state: any): boolean => state["orders.working"]?.step.startsWith("take") === true

/** Ways to break the order services. */
export const shopSabotage = {
  /**
   * A service that sees no book aborts the order, and does not ask whether the store has already reserved one for it.
   * Nor does it notice that its own commit has come too late.
   */
  refusesAlone: {
    receive: (original, state, message) =>
      mapCommands(
        original(state, message._tag === "Response" && isCommitting(state) ? { ...message, result: true } : message),
        (commands) =>
          commands.map((command) => {
            const operation = command.message?.operation
            return command.to?.startsWith("inventory.") && operation?.condition === "left"
              ? {
                ...command,
                message: { ...command.message, operation: { _tag: "Abort", transaction: operation.transaction } },
              }
              : command
          }),
      ),
  },
  /** A service proceeds on every result but a no vote. */
  failureIsYes: {
    receive: {
      Response: (original, state, response) =>
        hasFailed(response) || isCommitting(state)
          ? original(state, { ...response, result: true })
          : original(),
    },
  },
  /** A service takes a failure for a no vote, although the store may have voted yes to another service. */
  failureIsNo: {
    receive: {
      Response: (original, state, response) =>
        hasFailed(response) ? original(state, { ...response, result: false }) : original(),
    },
  },
  /** A restarted service starts an order while its payment client still repeats a request from before the crash. */
  staleResult: ({ wrapped }: AnyProcess) =>
    composedProcess(wrapped!.roles!, wrapped!.wires, {
      mayIgnore: ["inventory.ask", "payment.ask", "orders.answered"],
    }),
} satisfies { readonly [rule: string]: SeededChange["change"] }
