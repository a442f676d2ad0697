/**
 * Health checks as Envoy has them; and ways to break them.
 *
 * @module
 */
import { asProbed, probedByEnvoy } from "../../../spec/balance/envoy-health-check.ts"
import { type EnvoyHealthCheck, envoyHealthCheck, healthCheck } from "../../../src/balance/index.ts"
import type { Model } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { showing } from "../sabotage.ts"
import { envoyHealthCheckPage } from "./envoy-health-check/page.ts"

const constants = {
  unhealthyThreshold: atLeast(1, "failed probes in a row that make a backend unhealthy"),
  healthyThreshold: atLeast(1, "successful probes in a row that make it healthy"),
}

type Constants = ConstantsOf<typeof constants>

/** Probes come to whatever they like. */
const anything = (constants: Constants): Model<any> => {
  const probed = probedByEnvoy(envoyHealthCheck(constants), constants)
  return probed.model(asProbed(probed))
}

const broken =
  (claim: string, change: (constants: Constants, check: EnvoyHealthCheck) => Partial<EnvoyHealthCheck>) =>
  (constants: Constants): Model<any> => {
    const check = envoyHealthCheck(constants)
    const probed = probedByEnvoy({ ...check, ...change(constants, check) }, constants)
    return showing(probed, asProbed(probed), claim)
  }

/** An answer that says no is one failure among others, as for HAProxy. */
const countsAnswers = broken("obeyed", ({ healthyThreshold, unhealthyThreshold }) => {
  const counted = healthCheck({ fall: unhealthyThreshold, rise: healthyThreshold })
  return { probed: (health, result) => counted(health, result === "success") }
})

/** One time-out is enough, whatever the threshold. */
const hasty = broken("patient", ({ healthyThreshold }) => envoyHealthCheck({ unhealthyThreshold: 1, healthyThreshold }))

/** One more failure is needed than the threshold says. */
const late = broken(
  "prompt",
  ({ healthyThreshold, unhealthyThreshold }) =>
    envoyHealthCheck({ unhealthyThreshold: unhealthyThreshold + 1, healthyThreshold }),
)

/** At the start as many successes are needed as later. */
const slowStart = broken("firstDecides", () => ({ start: { healthy: false, against: 0 } }))

/** One success is enough for a backend that has never been healthy, however often it has failed. */
const forgetsFailures = broken("patient", (_, { probed, start }) => ({
  probed: (health, result) =>
    !health.healthy && health.against === start.against && result !== "success" ? health : probed(health, result),
}))

const base = { unhealthyThreshold: 2, healthyThreshold: 3 }

/** The suite `envoy-health-check`. */
export const envoyHealthCheckSuite: Suite = suite({
  name: "balance/envoy-health-check",
  page: envoyHealthCheckPage,
  aliases: ["envoy-health-check"],
  description: "Health checks that obey an answer at once, and count what may be chance",
  source: "The documentation of Envoy: health checking",
  constants,
  configurations: [
    holds("counted", base, anything, 16, 49, 4),
    violated("sabotage-counts-answers", base, countsAnswers, "obeyed", 2),
    violated("sabotage-hasty", base, hasty, "patient", 2),
    violated("sabotage-late", base, late, "prompt", 3),
    violated("sabotage-slow-start", base, slowStart, "firstDecides", 1),
    violated("sabotage-forgets-failures", base, forgetsFailures, "patient", 2),
  ],
})
