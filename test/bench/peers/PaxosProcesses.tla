--------------------------- MODULE PaxosProcesses ---------------------------
(* Single-decree Paxos among processes, as Touchstone's `singleDecreePaxos`: two proposers with one ballot each, *)
(* majorities, nacks, and one crash of any process, which loses a proposer's phase. See ../reach.ts.             *)
EXTENDS Integers, FiniteSets, TLC

CONSTANTS Acceptor,
          Bag,     \* A delivery consumes its message, and one message may be lost. Otherwise messages are a growing set.
          Split,   \* Crash and restart are two steps, and a crash can fall between writing and sending. Otherwise one step.
          Tidy,    \* A reduction coded in the model: drop the responses that their proposer will never use.
          Forgets  \* A seeded bug: an acceptor's crash loses its promise and its vote.

Proposer == {0, 1}  \* Proposer p leads ballot p, and prefers the value p + 1.
NoVote == [bal |-> -1, val |-> 0]
Idle == [tag |-> "idle", heard |-> {}, vote |-> NoVote]
Blank == [promised |-> -1, vote |-> NoVote]
IsQuorum(S) == 2 * Cardinality(S) > Cardinality(Acceptor)

VARIABLES acceptor,  \* durable
          log,       \* a proposer's durable state
          phase,     \* a proposer's volatile state
          replied, msgs, down, crashes, losses
vars == <<acceptor, log, phase, replied, msgs, down, crashes, losses>>

(* A message between acceptor a and proposer p. Only a nack can be in flight twice; `copy` tells the two apart. *)
Msg(type, a, p, data) == [type |-> type, acc |-> a, prop |-> p, vote |-> data, copy |-> 1]
IsRequest(m) == m.type \in {"prepare", "accept"}
Sender(m) == IF IsRequest(m) THEN m.prop ELSE m.acc
Receiver(m) == IF IsRequest(m) THEN m.acc ELSE m.prop
InFlight == IF Bag THEN {m \in msgs : m.copy = 2 \/ [m EXCEPT !.copy = 2] \notin msgs} ELSE msgs

IsIgnored(m, ph) ==
  CASE m.type = "promise" -> ph[m.prop].tag # "preparing" \/ m.acc \in ph[m.prop].heard
    [] m.type = "accepted" -> ph[m.prop].tag # "proposing" \/ m.acc \in ph[m.prop].heard
    [] m.type = "nack" -> ph[m.prop].tag = "idle"
    [] OTHER -> FALSE
Kept(S) == IF Tidy THEN {m \in S : ~IsIgnored(m, phase')} ELSE S
After(m, sent) ==
  Kept(IF Bag THEN (msgs \ {m}) \cup {IF s \in msgs THEN [s EXCEPT !.copy = 2] ELSE s : s \in sent} ELSE msgs \cup sent)

Init == /\ acceptor = [a \in Acceptor |-> Blank]
        /\ log = [p \in Proposer |-> [highest |-> p, decided |-> 0]]
        /\ phase = [p \in Proposer |-> [Idle EXCEPT !.tag = "preparing"]]
        /\ msgs = {Msg("prepare", a, p, NoVote) : a \in Acceptor, p \in Proposer}
        /\ replied = {} /\ down = {} /\ crashes = 1 /\ losses = IF Bag THEN 1 ELSE 0

Survives == UNCHANGED <<down, crashes>>
CrashesInStep(m) == Split /\ crashes = 1 /\ crashes' = 0 /\ down' = {Receiver(m)} /\ msgs' = After(m, {})

Responds(m, state, type, data) ==
  /\ acceptor' = [acceptor EXCEPT ![m.acc] = state]
  /\ UNCHANGED <<log, phase, replied>>
  /\ \/ Survives /\ msgs' = After(m, {Msg(type, m.acc, m.prop, data)})
     \/ CrashesInStep(m)

Consumes(m) == Bag /\ msgs' = msgs \ {m} /\ UNCHANGED <<acceptor, log, phase, replied, down, crashes>>

OnRequest(m) ==
  LET s == acceptor[m.acc] IN
  IF m.prop < s.promised THEN Responds(m, s, "nack", [bal |-> s.promised, val |-> 0])
  ELSE IF m.type = "accept" THEN Responds(m, [promised |-> m.prop, vote |-> m.vote], "accepted", NoVote)
  ELSE IF m.prop = s.vote.bal THEN Consumes(m)
  ELSE Responds(m, [s EXCEPT !.promised = m.prop], "promise", s.vote)

OnResponse(m) ==
  LET p == m.prop
      heard == phase[p].heard \cup {m.acc}
      best == IF m.type = "promise" /\ m.vote.bal > phase[p].vote.bal THEN m.vote ELSE phase[p].vote
      proposal == [bal |-> p, val |-> IF best = NoVote THEN p + 1 ELSE best.val]
      Becomes(new) == phase' = [phase EXCEPT ![p] = new]
  IN IF IsIgnored(m, phase) THEN Consumes(m) ELSE
     /\ UNCHANGED acceptor
     /\ CASE m.type = "nack" ->
               /\ log' = [log EXCEPT ![p].highest = m.vote.bal]
               /\ Becomes(Idle) /\ Survives /\ msgs' = After(m, {}) /\ UNCHANGED replied
          [] m.type # "nack" /\ ~IsQuorum(heard) ->
               /\ Becomes([phase[p] EXCEPT !.heard = heard, !.vote = best])
               /\ Survives /\ msgs' = After(m, {}) /\ UNCHANGED <<log, replied>>
          [] m.type = "promise" /\ IsQuorum(heard) ->
               /\ UNCHANGED <<log, replied>>
               /\ \/ /\ Becomes([tag |-> "proposing", heard |-> {}, vote |-> proposal]) /\ Survives
                     /\ msgs' = After(m, {Msg("accept", a, p, proposal) : a \in Acceptor})
                  \/ Becomes(Idle) /\ CrashesInStep(m)
          [] OTHER ->
               /\ log' = [log EXCEPT ![p].decided = best.val] /\ Becomes(Idle)
               /\ \/ Survives /\ msgs' = After(m, {}) /\ replied' = replied \cup {p}
                  \/ CrashesInStep(m) /\ UNCHANGED replied

Deliver(m) == Receiver(m) \notin down /\ UNCHANGED losses /\ IF IsRequest(m) THEN OnRequest(m) ELSE OnResponse(m)

(* One loss is allowed. Besides, what a crashed process has sent may never have left it. *)
Lose(m) == /\ \/ losses = 1 /\ losses' = 0
              \/ Sender(m) \in down /\ UNCHANGED losses
           /\ Consumes(m)

Crash(x) == /\ crashes = 1 /\ crashes' = 0 /\ down' = (IF Split THEN {x} ELSE {})
            /\ phase' = IF x \in Acceptor THEN phase ELSE [phase EXCEPT ![x] = Idle]
            /\ acceptor' = IF Forgets /\ x \in Acceptor THEN [acceptor EXCEPT ![x] = Blank] ELSE acceptor
            /\ msgs' = Kept(msgs) /\ UNCHANGED <<log, replied, losses>>

Restart(x) == /\ down' = {}
              /\ replied' = IF x \notin Acceptor /\ log[x].decided # 0 THEN replied \cup {x} ELSE replied
              /\ UNCHANGED <<acceptor, log, phase, msgs, crashes, losses>>

Next == \/ \E m \in InFlight : Deliver(m) \/ (Bag /\ Lose(m))
        \/ \E x \in Acceptor \cup Proposer : Crash(x)
        \/ \E x \in down : Restart(x)

Agreement == log[0].decided = 0 \/ log[1].decided = 0 \/ log[0].decided = log[1].decided
Permuted == Permutations(Acceptor)
=============================================================================
