/**
 * The suite for Envoy's health checks, with seeded bugs.
 *
 * @module
 */
import { envoyHealthProperties, probedByEnvoy } from "../../../spec/balance/envoy-health-check.ts"
import { type EnvoyHealthCheck, envoyHealthCheck, healthCheck } from "../../../src/balance/index.ts"
import type { AnyModel } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { showing } from "../sabotage.ts"
import { envoyHealthCheckPage } from "./envoy-health-check.page.ts"

const constants = {
  unhealthyThreshold: atLeast(1, "consecutive failed probes that make a backend unhealthy"),
  healthyThreshold: atLeast(1, "consecutive successful probes that make a backend healthy"),
}

type Constants = ConstantsOf<typeof constants>

/** Probe results are arbitrary. */
const arbitraryResults = (constants: Constants): AnyModel => {
  const probed = probedByEnvoy(envoyHealthCheck(constants), constants)
  return probed.model(envoyHealthProperties(probed))
}

const broken =
  (property: string, change: (constants: Constants, check: EnvoyHealthCheck) => Partial<EnvoyHealthCheck>) =>
  (constants: Constants): AnyModel => {
    const check = envoyHealthCheck(constants)
    const probed = probedByEnvoy({ ...check, ...change(constants, check) }, constants)
    return showing(probed, envoyHealthProperties(probed), property)
  }

/** An unexpected response counts as an ordinary failure, as in HAProxy. */
const countsAnswers = broken("obeyed", ({ healthyThreshold, unhealthyThreshold }) => {
  const counted = healthCheck({ fall: unhealthyThreshold, rise: healthyThreshold })
  return { probed: (health, result) => counted(health, result === "success") }
})

/** One timeout marks a backend unhealthy, regardless of the threshold. */
const hasty = broken("patient", ({ healthyThreshold }) => envoyHealthCheck({ unhealthyThreshold: 1, healthyThreshold }))

/** It takes one failure more than the threshold. */
const late = broken(
  "prompt",
  ({ healthyThreshold, unhealthyThreshold }) =>
    envoyHealthCheck({ unhealthyThreshold: unhealthyThreshold + 1, healthyThreshold }),
)

/** A new backend needs the full number of successes. */
const slowStart = broken("firstDecides", () => ({ start: { healthy: false, against: 0 } }))

/** One success suffices for a backend that has never been healthy, however often it has failed. */
const forgetsFailures = broken("patient", (_, { probed, start }) => ({
  probed: (health, result) =>
    !health.healthy && health.against === start.against && result !== "success" ? health : probed(health, result),
}))

const base = { unhealthyThreshold: 2, healthyThreshold: 3 }

/** The suite `envoy-health-check`. */
export const envoyHealthCheckSuite: Suite = suite({
  name: "balance/envoy-health-check",
  page: envoyHealthCheckPage,
  description: "Health checks that act immediately on an unexpected response, and count transient failures",
  source: "The documentation of Envoy: health checking",
  constants,
  // dprint-ignore
  configurations: [
    holds("counted", "Arbitrary probe results", { constants: base, model: arbitraryResults }),
    violated("sabotage-counts-answers", "An unexpected response counts as an ordinary failure, as in HAProxy", {
      constants: base, model: countsAnswers, violates: "obeyed", steps: 2,
    }),
    violated("sabotage-hasty", "One timeout marks a backend unhealthy, regardless of the threshold", {
      constants: base, model: hasty, violates: "patient", steps: 2,
    }),
    violated("sabotage-late", "It takes one failure more than the threshold", {
      constants: base, model: late, violates: "prompt", steps: 3,
    }),
    violated("sabotage-slow-start", "A new backend needs the full number of successes", {
      constants: base, model: slowStart, violates: "firstDecides", steps: 1,
    }),
    violated(
      "sabotage-forgets-failures",
      "One success suffices for a backend that has never been healthy, however often it has failed",
      { constants: base, model: forgetsFailures, violates: "patient", steps: 2 },
    ),
  ],
})
