/**
 * Seeded bugs in the order services, shared by the suite and by the conformance test that runs real services.
 *
 * @module
 */
import { type Change, mapCommands } from "../../sabotage.ts"

/** Ways to break the order services. */
export const shopSabotage = {
  /** A service that sees no book aborts the order, and does not ask whether the store has already reserved one for it. */
  refusesAlone: {
    receive: (usual) =>
      mapCommands(usual(), (commands) =>
        commands.map((command) => {
          const operation = command.message?.operation
          return command.to?.startsWith("inventory.") && operation?.condition === "left"
            ? {
              ...command,
              message: { ...command.message, operation: { _tag: "Abort", transaction: operation.transaction } },
            }
            : command
        })),
  },
} satisfies { readonly [rule: string]: Change }
