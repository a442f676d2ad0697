import { expect, it } from "vitest"
import { defer } from "../../../../src/index.ts"
import { type Attempt, type Caught, collectingCaught } from "../../../../src/model/caught-error.ts"
import { guardedStep } from "../../../../src/service/saga/guarded-step.ts"

it.each([
  { outcome: "a success", returned: 0, isRetriable: false, attempts: [true] },
  { outcome: "a rejection", returned: undefined, isRetriable: false, attempts: [false] },
  { outcome: "data that is not JSON", returned: NaN, isRetriable: false, attempts: [false] },
  { outcome: "a deferral", returned: defer, isRetriable: false, attempts: [] },
  { outcome: "a retriable step's success", returned: 0, isRetriable: true, attempts: [true] },
  { outcome: "a retriable step's rejection", returned: undefined, isRetriable: true, attempts: [] },
])("records an attempt only if it is final: $outcome", ({ attempts, isRetriable, returned }) => {
  const step = guardedStep({ name: "take", service: "stock", does: () => returned, isRetriable })
  const recorded: Array<Caught | Attempt> = []
  collectingCaught(recorded, () => step.does(1, "order"))
  expect(recorded.flatMap((one) => "hasSucceeded" in one ? [one.hasSucceeded] : [])).toEqual(attempts)
})
