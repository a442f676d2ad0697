import { UnreadableHistory } from "../../../../model-check/oracle/index.ts"

/** The message of the parse error that `read` must throw. */
export const parseErrorOf = (read: () => unknown): string => {
  try {
    read()
  } catch (error) {
    if (error instanceof UnreadableHistory) return error.message
    throw error
  }
  throw new Error("it was read")
}
