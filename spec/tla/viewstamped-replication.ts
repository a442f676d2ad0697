/**
 * # View changes in Viewstamped Replication
 *
 * Replicas maintain a log and replace a silent primary; no replica crashes. Follows Liskov and Cowling, *Viewstamped
 * Replication Revisited* (2012), in the form of Jack Vanlightly's TLA+ specification `VR_INC_RESEND`. In this variant,
 * a replica that learns of a later view advances by only one view, and a replica that waits for others to leave their
 * view resends its `StartViewChange`.
 *
 * `sent` holds all messages ever sent and `messages` those in flight; the original represents both with one function. A
 * replica's op-number is omitted because it equals the length of its log. So are replicas that temporarily make no
 * progress (`NoProgressChange`).
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  bag,
  type BagOf,
  fair,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  remove,
  set,
  type SetOf,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

type Value = `v${number}`
type Numbers = RecordOf<number, Schema.Schema<number>>
type Flags = RecordOf<number, Schema.Schema<boolean>>

const ValueName = Schema.TemplateLiteral(["v", Schema.Int])
const Entry = Schema.Struct({ view_number: Schema.Int, operation: ValueName })
const Log = Schema.Array(Entry)
const route = { source: Schema.Int, dest: Schema.Int, view_number: Schema.Int }
const Message = Schema.TaggedUnion({
  Prepare: { ...route, message: Entry, op_number: Schema.Int, commit_number: Schema.Int },
  PrepareOk: { ...route, op_number: Schema.Int },
  StartViewChange: route,
  DoViewChange: { ...route, log: Log, last_normal_vn: Schema.Int, commit_number: Schema.Int },
  StartView: { ...route, log: Log, commit_number: Schema.Int },
})
type Message = typeof Message.Type
type DoViewChange = typeof Message.cases.DoViewChange.Type

/**
 * The constants of {@link VR_INC_RESEND}: the numbers of replicas and values, and the maximum number of view changes
 * that timers start.
 *
 * @category Replication
 */
export interface VRConstants {
  readonly replicas: number
  readonly values: number
  readonly startViewOnTimerLimit: number
}

/**
 * The variables of {@link VR_INC_RESEND}.
 *
 * @category Replication
 */
export type VR_INC_RESEND = {
  readonly messages: BagOf<Message>
  readonly sent: SetOf<Message>
  readonly rep_status: RecordOf<number, ReadonlyArray<"Normal" | "ViewChange">>
  readonly rep_log: RecordOf<number, typeof Log>
  readonly rep_view_number: Numbers
  readonly rep_commit_number: Numbers
  /** The primary's knowledge of the other replicas' logs. */
  readonly rep_peer_op_number: RecordOf<number, Numbers>
  readonly rep_last_normal_view: Numbers
  /** The messages that a replica has sent in its view. */
  readonly rep_sent_svc: Flags
  readonly rep_sent_dvc: Flags
  readonly rep_sent_sv: Flags
  readonly rep_recv_dvc: RecordOf<number, SetOf<DoViewChange>>
  /** The number of view changes that timers have started. */
  readonly aux_svc: Schema.Schema<number>
  /**
   * The values that clients have requested, and those that were acknowledged. The original represents both with one
   * function.
   */
  readonly aux_client_asked: SetOf<Value>
  readonly aux_client_acked: SetOf<Value>
}

/** The update that sends messages. */
const sending = (...all: ReadonlyArray<Message>) => ({ sent: add(...all), messages: add(...all) })

/** The update that delivers a message and sends responses. */
const receiving = (message: Message, ...answers: ReadonlyArray<Message>) => ({
  sent: add(...answers),
  messages: { ...remove(message), ...add(...answers) },
})

/**
 * The replicas.
 *
 * | property | formula |
 * |---|---|
 * | `NoLogDivergence` | `∀ r, s, n ≤ commit[r], commit[s] : log[r][n] = log[s][n]` |
 * | `AcknowledgedWritesExistOnMajority` | every acknowledged value is in the logs of a majority |
 * | `NoReplicaMoreThanOneViewAheadOfMajority` | for no replica `r` is a majority of the others in views before `view[r] − 1` |
 * | `ConvergenceToView` | infinitely often, all replicas are in the same view with status normal |
 * | `OpEventuallyAllOrNothing` | every requested value is eventually on all replicas or on none |
 *
 * @category Replication
 */
export const VR_INC_RESEND = (
  constants: VRConstants,
): Model<VR_INC_RESEND> => {
  const { replicas, startViewOnTimerLimit, values } = knownOptions("VR_INC_RESEND", constants, [
    "replicas",
    "values",
    "startViewOnTimerLimit",
  ])
  validateLimits({ startViewOnTimerLimit })
  const Replicas = range(1, replicas)
  const Values = names("v", values)
  const minority = Math.floor(replicas / 2)
  const { action, always, each, infinitelyOften, leadsTo, model } = variables({
    messages: bag(Message),
    sent: set(Message),
    rep_status: record(Replicas, ["Normal", "ViewChange"]),
    rep_log: record(Replicas, Log),
    rep_view_number: record(Replicas, Schema.Int),
    rep_commit_number: record(Replicas, Schema.Int),
    rep_peer_op_number: record(Replicas, record(Replicas, Schema.Int)),
    rep_last_normal_view: record(Replicas, Schema.Int),
    rep_sent_svc: record(Replicas, Schema.Boolean),
    rep_sent_dvc: record(Replicas, Schema.Boolean),
    rep_sent_sv: record(Replicas, Schema.Boolean),
    rep_recv_dvc: record(Replicas, set(Message.cases.DoViewChange)),
    aux_svc: Schema.Int,
    aux_client_asked: set(ValueName),
    aux_client_acked: set(ValueName),
  })
  type S = State<VR_INC_RESEND>

  const primary = (view: number): number => 1 + (view - 1) % replicas
  const isPrimary = (s: S, r: number): boolean => primary(s.rep_view_number[r]) === r
  const isNormal = (s: S, r: number): boolean => s.rep_status[r] === "Normal"
  const others = (r: number): ReadonlyArray<number> => Replicas.filter((other) => other !== r)

  /** A replica advances by one view, and announces it. */
  const nextView = (s: S, r: number) => {
    const view_number = s.rep_view_number[r] + 1
    return {
      update: {
        rep_view_number: { [r]: view_number },
        rep_status: { [r]: "ViewChange" },
        rep_sent_svc: { [r]: true },
        rep_sent_dvc: { [r]: false },
        rep_sent_sv: { [r]: false },
      } as const,
      said: others(r).map((dest) => Message.cases.StartViewChange.make({ source: r, dest, view_number })),
    }
  }

  /**
   * Stores a `DoViewChange` for this view or a later one. It replaces earlier ones from the same sender, and those of
   * earlier views.
   */
  const storeDvc = (s: S, r: number, message: DoViewChange, view: number) => {
    const dropped = [...s.rep_recv_dvc[r]].filter(({ source, view_number }) =>
      view_number < view || source === message.source
    )
    return { rep_recv_dvc: { [r]: { ...remove(...dropped), ...add(message) } } }
  }

  const hasOp = (s: S, r: number, v: Value): boolean => s.rep_log[r].some(({ operation }) => operation === v)

  /** Makes the actions weakly fair. */
  const weaklyFair = <A extends object>(actions: A): A =>
    Object.fromEntries(Object.entries(actions).map(([name, one]) => [name, fair(one, "weak", [])])) as A

  return model({
    name: "VR_INC_RESEND",
    initial: {
      messages: [],
      sent: [],
      rep_status: () => "Normal",
      rep_log: () => [],
      rep_view_number: () => 1,
      rep_commit_number: () => 0,
      rep_peer_op_number: () => () => 0,
      rep_last_normal_view: () => 1,
      rep_sent_svc: () => false,
      rep_sent_dvc: () => false,
      rep_sent_sv: () => false,
      rep_recv_dvc: () => [],
      aux_svc: 0,
      aux_client_asked: [],
      aux_client_acked: [],
    },
    actions: weaklyFair({
      ReceiveClientRequest: action({ r: Replicas, v: Values }, (s, { r, v }) => {
        if (!isPrimary(s, r) || !isNormal(s, r) || s.aux_client_asked.has(v)) return false
        const view_number = s.rep_view_number[r]
        const message = { view_number, operation: v }
        const log = [...s.rep_log[r], message]
        const commit_number = s.rep_commit_number[r]
        return {
          rep_log: { [r]: log },
          aux_client_asked: add(v),
          ...sending(
            ...others(r).map((dest) =>
              Message.cases.Prepare.make({
                source: r,
                dest,
                view_number,
                message,
                op_number: log.length,
                commit_number,
              })
            ),
          ),
        }
      }),
      ReceivePrepareMsg: action({ m: each("messages", { _tag: "Prepare" }) }, (s, { m }) => {
        const { commit_number, dest: r, message, op_number, source, view_number } = m
        const log = s.rep_log[r]
        return isNormal(s, r) && view_number === s.rep_view_number[r] && op_number === log.length + 1 && {
          rep_log: { [r]: [...log, message] },
          rep_commit_number: { [r]: commit_number },
          ...receiving(m, Message.cases.PrepareOk.make({ source: r, dest: source, view_number, op_number })),
        }
      }),
      ReceivePrepareOkMsg: action({ m: each("messages", { _tag: "PrepareOk" }) }, (s, { m }) => {
        const { dest: r, op_number, source, view_number } = m
        return isPrimary(s, r) && isNormal(s, r) && view_number === s.rep_view_number[r] &&
          op_number === s.rep_peer_op_number[r][source] + 1 &&
          { rep_peer_op_number: { [r]: { [source]: op_number } }, ...receiving(m) }
      }),
      ExecuteOp: action({ r: Replicas }, (s, { r }) => {
        const op_number = s.rep_commit_number[r] + 1
        const entry = s.rep_log[r][op_number - 1]
        return isPrimary(s, r) && isNormal(s, r) && entry !== undefined &&
          Replicas.filter((peer) => s.rep_peer_op_number[r][peer] >= op_number).length >= minority &&
          { rep_commit_number: { [r]: op_number }, aux_client_acked: add(entry.operation) }
      }),
      /**
       * The replica times out on the primary. It does not advance again while it waits for others to leave their view.
       */
      TimerSendSVC: action({ r: Replicas }, (s, { r }) => {
        if (s.aux_svc >= startViewOnTimerLimit || isPrimary(s, r)) return false
        if (s.rep_sent_svc[r] && !s.rep_sent_dvc[r]) return false
        const { said, update } = nextView(s, r)
        return { ...update, aux_svc: s.aux_svc + 1, ...sending(...said) }
      }),
      ReceiveHigherSVC: action({ m: each("messages", { _tag: "StartViewChange" }) }, (s, { m }) => {
        if (m.view_number <= s.rep_view_number[m.dest]) return false
        const { said, update } = nextView(s, m.dest)
        return { ...update, ...receiving(m, ...said) }
      }),
      ReceiveMatchingSVC: action(
        { m: each("messages", { _tag: "StartViewChange" }) },
        (s, { m }) => m.view_number === s.rep_view_number[m.dest] && !isNormal(s, m.dest) && receiving(m),
      ),
      /** The peer has received the message, and has not sent its own. */
      ResendSVC: action({ r: Replicas, peer: Replicas }, (s, { peer, r }) => {
        const view_number = s.rep_view_number[r]
        const own = Message.cases.StartViewChange.make({ source: r, dest: peer, view_number })
        return r !== peer && s.rep_sent_svc[r] === true && !s.messages.has(own) &&
          !s.sent.has(Message.cases.StartViewChange.make({ source: peer, dest: r, view_number })) && sending(own)
      }),
      /**
       * Enough replicas have left the previous view, so this one sends its log to the new primary, which may be itself.
       */
      SendDVC: action({ r: Replicas }, (s, { r }) => {
        const view_number = s.rep_view_number[r]
        if (isNormal(s, r) || s.rep_sent_dvc[r] === true) return false
        const received = others(r).map((source) => Message.cases.StartViewChange.make({ source, dest: r, view_number }))
          .filter((message) => s.sent.has(message) && !s.messages.has(message))
        if (received.length < minority) return false
        const message = Message.cases.DoViewChange.make({
          source: r,
          dest: primary(view_number),
          view_number,
          log: s.rep_log[r],
          last_normal_vn: s.rep_last_normal_view[r],
          commit_number: s.rep_commit_number[r],
        })
        return {
          rep_sent_dvc: { [r]: true },
          ...isPrimary(s, r) ? { sent: add(message), ...storeDvc(s, r, message, view_number) } : sending(message),
        }
      }),
      ReceiveHigherDVC: action({ m: each("messages", { _tag: "DoViewChange" }) }, (s, { m }) => {
        const { dest: r, view_number } = m
        if (view_number <= s.rep_view_number[r]) return false
        const { said, update } = nextView(s, r)
        return { ...update, ...storeDvc(s, r, m, s.rep_view_number[r] + 1), ...receiving(m, ...said) }
      }),
      ReceiveMatchingDVC: action(
        { m: each("messages", { _tag: "DoViewChange" }) },
        (s, { m }) =>
          m.view_number === s.rep_view_number[m.dest] &&
          { ...storeDvc(s, m.dest, m, m.view_number), ...receiving(m) },
      ),
      /** The new primary adopts the longest log of the latest view, and sends it to the others. */
      SendSV: action({ r: Replicas }, (s, { r }) => {
        if (isNormal(s, r) || s.rep_sent_sv[r] === true) return false
        const valid = [...s.rep_recv_dvc[r]].filter(({ view_number }) => view_number >= s.rep_view_number[r])
        if (valid.length <= minority) return false
        const view_number = Math.max(...valid.map((message) => message.view_number))
        const commit_number = Math.max(...valid.map((message) => message.commit_number))
        const [{ log }] = valid.toSorted((one, other) =>
          other.last_normal_vn - one.last_normal_vn || other.log.length - one.log.length
        ) as [DoViewChange]
        return {
          rep_status: { [r]: "Normal" },
          rep_view_number: { [r]: view_number },
          rep_log: { [r]: log },
          rep_peer_op_number: { [r]: Object.fromEntries(Replicas.map((peer) => [peer, 0])) },
          rep_commit_number: { [r]: commit_number },
          rep_sent_sv: { [r]: true },
          rep_last_normal_view: { [r]: view_number },
          rep_recv_dvc: { [r]: remove(...s.rep_recv_dvc[r]) },
          ...sending(
            ...others(r).map((dest) =>
              Message.cases.StartView.make({ source: r, dest, view_number, log, commit_number })
            ),
          ),
        }
      }),
      ReceiveSV: action({ m: each("messages", { _tag: "StartView" }) }, (s, { m }) => {
        const { commit_number, dest: r, log, view_number } = m
        const confirmed = Message.cases.PrepareOk.make({
          source: r,
          dest: primary(view_number),
          view_number,
          op_number: log.length,
        })
        return view_number >= s.rep_view_number[r] && {
          rep_status: { [r]: "Normal" },
          rep_view_number: { [r]: view_number },
          rep_log: { [r]: log },
          rep_commit_number: { [r]: commit_number },
          rep_last_normal_view: { [r]: view_number },
          rep_recv_dvc: { [r]: remove(...s.rep_recv_dvc[r]) },
          rep_sent_svc: { [r]: false },
          rep_sent_dvc: { [r]: false },
          rep_sent_sv: { [r]: false },
          ...s.rep_commit_number[r] < log.length ? receiving(m, confirmed) : receiving(m),
        }
      }),
    }),
    properties: {
      NoLogDivergence: always({ r: Replicas, other: Replicas, n: range(1, values) }, (s, { n, other, r }) => {
        const [one, two] = [s.rep_log[r][n - 1], s.rep_log[other][n - 1]]
        return n > s.rep_commit_number[r] || n > s.rep_commit_number[other] || one === undefined ||
          two === undefined || one.operation === two.operation && one.view_number === two.view_number
      }),
      AcknowledgedWritesExistOnMajority: always(
        { v: Values },
        (s, { v }) => !s.aux_client_acked.has(v) || Replicas.filter((r) => hasOp(s, r, v)).length > minority,
      ),
      NoReplicaMoreThanOneViewAheadOfMajority: always(
        { r: Replicas },
        (s, { r }) =>
          others(r).filter((other) => s.rep_view_number[other] < s.rep_view_number[r] - 1).length <= minority,
      ),
      ConvergenceToView: infinitelyOften((s) =>
        Replicas.every((r) => isNormal(s, r) && s.rep_view_number[r] === s.rep_view_number[1])
      ),
      OpEventuallyAllOrNothing: leadsTo(
        { v: Values },
        (s, { v }) => s.aux_client_asked.has(v),
        (s, { v }) => Replicas.every((r) => hasOp(s, r, v)) || !Replicas.some((r) => hasOp(s, r, v)),
      ),
    },
  })
}
