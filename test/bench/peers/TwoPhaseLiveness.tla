-------------------------- MODULE TwoPhaseLiveness --------------------------
(* Two-phase commit among processes, as Touchstone's `twoPhaseCommit`: timeouts that fire at any time, decision  *)
(* requests to all, a lost message, and a crash with recovery. Every participant eventually decides. See ../reach.ts. *)
EXTENDS Integers, FiniteSets

CONSTANTS N,
          Exact,  \* Touchstone's states: only the first delivery is fair, and a crash can fall between writing and sending.
                  \* Otherwise every delivery is fair, crash and restart are one step, and messages that can have no
                  \* effect any more are dropped by the model itself.
          Silent  \* A seeded bug: no process responds to a decision request.

C == 0
Participant == 1..N
Process == 0..N
Nobody == -1

VARIABLES local, replied, msgs, due, down, crashes, losses
vars == <<local, replied, msgs, due, down, crashes, losses>>

Msg(from, to, type) == [from |-> from, to |-> to, type |-> type]

Waiting == [decision |-> "none", awaited |-> Participant]
Fresh == [decision |-> "none", vote |-> "none", asked |-> FALSE, timer |-> TRUE]
Recovered(x, s) ==
  IF x = C THEN [Waiting EXCEPT !.decision = IF s.decision = "commit" THEN "commit" ELSE "none"]
  ELSE [s EXCEPT !.asked = FALSE, !.timer = FALSE]

IsIgnored(m, s) ==
  CASE m.type = "yes" -> m.from \notin s.awaited
    [] m.type = "request" -> s.decision = "none" /\ (m.to = C \/ s.vote = "yes")
    [] m.type = "prepare" -> s.decision # "none" \/ s.vote # "none" \/ s.asked
    [] OTHER -> s.decision # "none"
IsDead(m, l) ==
  IF m.type # "request" THEN IsIgnored(m, l[m.to])
  ELSE l[m.from].decision # "none" /\ (m.to = C \/ l[m.to].decision # "none" \/ l[m.to].vote = "yes")

(* A reaction is a new local state, with the messages and the replies to the client that follow it. *)
Reaction(s, sent) == [state |-> s, sent |-> sent, replies |-> {}]
Announces(d) ==
  [state |-> [decision |-> d, awaited |-> {}], sent |-> {Msg(C, p, d) : p \in Participant}, replies |-> {d}]
Aborts(p, s, also) == Reaction([s EXCEPT !.decision = "abort", !.timer = FALSE], {Msg(p, C, "no")} \cup also)
Asks(p, s, also) == Reaction([s EXCEPT !.timer = TRUE], {Msg(p, x, "request") : x \in Process \ {p}} \cup also)

OnMessage(m) ==
  LET s == local[m.to] IN
  CASE m.type = "yes" ->
         IF s.awaited = {m.from} THEN Announces("commit") ELSE Reaction([s EXCEPT !.awaited = @ \ {m.from}], {})
    [] m.type = "no" -> Announces("abort")
    [] m.type = "prepare" -> Reaction([s EXCEPT !.asked = TRUE, !.timer = FALSE], {})
    [] m.type = "request" ->
         IF s.decision = "none" THEN Aborts(m.to, s, {Msg(m.to, m.from, "abort")})
         ELSE Reaction(s, IF Silent THEN {} ELSE {Msg(m.to, m.from, s.decision)})
    [] OTHER -> Reaction([s EXCEPT !.decision = m.type, !.timer = FALSE], {})
OnRestart(x, s) ==
  IF x = C THEN Announces(IF s.decision = "commit" THEN "commit" ELSE "abort")
  ELSE IF s.vote # "yes" THEN Aborts(x, s, {})
  ELSE IF s.decision = "none" THEN Asks(x, s, {Msg(x, C, "yes")}) ELSE Reaction(s, {})

(* Process x reacts with r, after taking these messages. Messages stay. One that is ignored has arrived. *)
Takes(x, r, taken) ==
  /\ local' = [local EXCEPT ![x] = r.state]
  /\ replied' = replied \cup r.replies
  /\ msgs' = IF Exact THEN msgs \cup r.sent ELSE {m \in msgs \cup r.sent : ~IsDead(m, local')}
  /\ due' = IF ~Exact THEN {} ELSE
            {m \in (due \ taken) \cup r.sent :
               ~((m.to = x \/ m \in r.sent) /\ m.to # down /\ IsIgnored(m, local'[m.to]))}
  /\ UNCHANGED losses

(* Process x has written s, and crashes before it sends anything. *)
Fails(x, s, taken) ==
  /\ crashes > 0 /\ crashes' = crashes - 1
  /\ IF ~Exact THEN Takes(x, OnRestart(x, Recovered(x, s)), {}) /\ UNCHANGED down
     ELSE /\ local' = [local EXCEPT ![x] = Recovered(x, s)] /\ down' = x
          /\ due' = {m \in due \ taken : m.from # x}
          /\ UNCHANGED <<replied, msgs, losses>>

Step(x, r, taken, torn) == IF torn THEN Fails(x, r.state, taken) ELSE Takes(x, r, taken) /\ UNCHANGED <<down, crashes>>

Deliver(m, torn) ==
  /\ m.to # down
  /\ IF ~IsIgnored(m, local[m.to]) THEN Step(m.to, OnMessage(m), {m}, torn)
     ELSE ~torn /\ m \in due /\ due' = due \ {m} /\ UNCHANGED <<local, replied, msgs, down, crashes, losses>>

Vote(p, torn) ==
  LET s == local[p] IN
  /\ p # down /\ s.asked /\ s.vote = "none" /\ s.decision = "none"
  /\ \/ Step(p, Reaction([s EXCEPT !.vote = "yes", !.timer = TRUE], {Msg(p, C, "yes")}), {}, torn)
     \/ Step(p, Aborts(p, [s EXCEPT !.vote = "no"], {}), {}, torn)

Timeout(x, torn) ==
  LET s == local[x] IN
  /\ x # down
  /\ IF x = C THEN s.awaited # {} /\ Step(x, Announces("abort"), {}, torn)
     ELSE s.timer /\ Step(x, IF s.vote = "yes" THEN Asks(x, s, {}) ELSE Aborts(x, s, {}), {}, torn)

Restart(x) == down = x /\ down' = Nobody /\ Takes(x, OnRestart(x, local[x]), {}) /\ UNCHANGED crashes

Lose(m) == /\ losses > 0 /\ losses' = losses - 1
           /\ msgs' = msgs \ {m} /\ due' = due \ {m} /\ UNCHANGED <<local, replied, down, crashes>>

Owed == IF Exact THEN due ELSE msgs
Works(x) == \/ \E m \in Owed : m.to = x /\ Deliver(m, FALSE)
            \/ IF x = C THEN Timeout(x, FALSE) ELSE Vote(x, FALSE)
            \/ Restart(x)
Progress == (\E x \in Process : Works(x)) \/ (\E p \in Participant : Timeout(p, FALSE))

Fault == \/ \E m \in msgs : Lose(m)
         \/ Exact /\ \E m \in msgs \ due : Deliver(m, FALSE)
         \/ crashes > 0 /\ \E x \in Process : Fails(x, local[x], {})
         \/ /\ crashes > 0 /\ Exact
            /\ \/ \E m \in msgs : Deliver(m, TRUE)
               \/ \E p \in Participant : Vote(p, TRUE) \/ Timeout(p, TRUE)

Init == /\ local = [x \in Process |-> IF x = C THEN Waiting ELSE Fresh]
        /\ msgs = {Msg(C, p, "prepare") : p \in Participant}
        /\ due = IF Exact THEN msgs ELSE {}
        /\ replied = {} /\ down = Nobody /\ crashes = 1 /\ losses = 1
Next == Progress \/ Fault

(* Only the exact model has cycles. Otherwise one condition suffices, which is the cheapest for TLC. *)
Spec == Init /\ [][Next]_vars /\ WF_vars(Progress)
SpecWithCycles == /\ Init /\ [][Next]_vars
                  /\ \A x \in Process : WF_vars(Works(x))
                  /\ \A p \in Participant : WF_vars(Timeout(p, FALSE))

Terminates == <>(\A p \in Participant : local[p].decision # "none")
=============================================================================
