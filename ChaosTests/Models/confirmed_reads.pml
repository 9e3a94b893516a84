/* May a leader answer a read without a round of heartbeats, if a voter's query confirms it?
   `confirmed_reads.sh` checks each rule under each set of faults.

   Replicas 0, 1 and 2 vote. An election is one step, and so is a message with its response. Only
   the query is delayed, for any time. Each entry counts as a write, and one read is made.

   Faults: restarts and lost messages always, and
     CHANGE    the learner 3 replaces the voter 2, by a joint configuration that may be reverted
     WIPE      with CHANGE: 3 is on the node of 2, and exists once that node has lost its disk
     ROLLBACK  one disk goes back to any earlier term and log. Its node notices that at once,
               later or never; with NOTICED always at once
     RECOVERY  one replica goes on alone in a new era. Each other one learns of it, or does not

   The property is that the read sees all writes that were acknowledged before it began. A rollback
   or a recovery can break that for a round too. So with COMPARE, a stale answer is allowed if a
   round of the same leader could have given one during the same read. */

/* The rules. The environment variable RULE chooses one, so that one compilation serves all. */
hidden byte RULE;
#define ROUND 0        /* a round of heartbeats */
#define BUILT 1        /* a follower names the leader that it follows, and the term */
#define ANY_LEADER 2   /* it names only the term */
#define CACHED 3       /* it may have done so before the read began */
#define LEARNER 4      /* a learner counts */
#define ANY_TERM 5     /* neither the term nor the leader is compared */
#define SUPERSEDED 6   /* a replica confirms although it knows of a recovery */
#define BY_NODE 7      /* a replica counts as the voter on its node */
#define NOT_READY 8    /* a node confirms although it has noticed its rollback */
#define INCOMING 9     /* a joint configuration needs only the incoming voters */
#define ANY_PAIR 10    /* the leader counts itself although it is no voter */
#define EARLY 11       /* the leader has not committed an entry of its term */

#ifndef ENTRIES
#define ENTRIES 4
#endif
#define TERMS 3
#define NEW_ERA 8
#define NIL 7
#ifdef CHANGE
#define LAST 3
#else
#define LAST 2
#endif
#define OLD 7   /* sets of replicas are bit masks */
#define NEW 11

/* Entries form a tree, in the order of their creation. `prefix` has a bit for each entry of the log
   that ends there. */
byte entries, prefix[ENTRIES + 1], termOf[ENTRIES + 1], incoming[ENTRIES + 1], outgoing[ENTRIES + 1];
byte acknowledged;
/* A leader follows itself. Its `commit` is 0 until it has committed an entry of its term, and
   `match` is the set of replicas that have stored its last entry. */
byte term[4], tip[4], follows[4] = NIL, commit[4], match[4];
byte absent, superseded;
byte rolledBack = NIL, oldTerm, oldTip;
bool hasRecovered, isHeldBack;
/* The read, which must see the entries in `due`, and its query. */
bool hasBegun, roundIsStale;
byte due, asked = NIL, sender = NIL, sentTerm, responded, roundIndex;
hidden byte i, set;

#define has(mask, n) (((mask) >> (n)) & 1)
#define size(m) (has(m, 0) + has(m, 1) + has(m, 2) + has(m, 3))
#define isMajority(some, all) (2 * size((some) & (all)) > size(all))
#define isQuorum(some, n) (isMajority(some, incoming[tip[n]]) \
    && (outgoing[tip[n]] == 0 || isMajority(some, outgoing[tip[n]])))
#define isReady(n) (!has(absent, n) && !(isHeldBack && rolledBack == n))
#define takesPart(n) (isReady(n) && !has(superseded, n))
#define leads(n) (follows[n] == n)
#define isSameEra(m, n) ((term[m] >= NEW_ERA) == (term[n] >= NEW_ERA))
/* A replica that follows one leader ignores another one of the same term. */
#define hears(n, l) (n != l && takesPart(n) && isSameEra(n, l) && (term[n] < term[l] \
    || term[n] == term[l] && (follows[n] == NIL || follows[n] == l)))
#define isBehind(m, n) (termOf[tip[m]] < termOf[tip[n]] \
    || termOf[tip[m]] == termOf[tip[n]] && tip[m] <= tip[n])
#define votes(n, l) (n != l && takesPart(n) && isSameEra(n, l) && term[n] <= term[l] && isBehind(n, l))
#define lacksWrite(n) ((acknowledged & ~prefix[commit[n]]) != 0)
#define isStale(entry) ((due & ~prefix[entry]) != 0)

inline follow(n, l) { follows[n] = l; commit[n] = 0; match[n] = 0 }

inline append(n, voters, former) {
    entries++;
    incoming[entries] = voters; outgoing[entries] = former;
    prefix[entries] = prefix[tip[n]] | 1 << entries; termOf[entries] = term[n];
    tip[n] = entries; match[n] = 1 << n
}

inline lead(n) { follow(n, n); append(n, incoming[tip[n]], outgoing[tip[n]]) }

inline restart(n) { follow(n, NIL); superseded = superseded & ~(1 << n) }

inline answer(entry) {
#ifdef COMPARE
    assert(!isStale(entry) || roundIsStale)
#else
    assert(!isStale(entry))
#endif
}

/* Commits, and records whether a round would give a stale answer now. */
inline settle() {
    for (i : 0 .. LAST) {
        if
        :: leads(i) && isQuorum(match[i], i) ->
            commit[i] = tip[i]; acknowledged = acknowledged | prefix[tip[i]]
        :: else
        fi
    }
#ifdef COMPARE
    if
    :: hasBegun && leads(asked) && commit[asked] && isStale(commit[asked]) ->
        set = 1 << asked;
        for (i : 0 .. LAST) { set = set | hears(i, asked) << i }
        roundIsStale = roundIsStale || isQuorum(set, asked)
    :: else
    fi;
#endif
    skip  /* a d_step cannot end with a loop */
}

#define mayConfirm(n, l) (n != l && (isReady(n) || RULE == NOT_READY && !has(absent, n)) \
    && (!has(superseded, n) || RULE == SUPERSEDED) && (follows[n] == l \
    || RULE == ANY_LEADER || RULE == ANY_TERM || RULE == NOT_READY && !isReady(n)))
#define counted (RULE == BY_NODE && sender == 3 -> 2 : sender)
#define pair (1 << asked | 1 << counted)
#define isEnough (isQuorum(pair, asked) || RULE == LEARNER && sender == 3 \
    || RULE == INCOMING && isMajority(pair, incoming[tip[asked]]) \
    || RULE == ANY_PAIR && !outgoing[tip[asked]] && has(incoming[tip[asked]], sender))
#define isConfirmed (leads(asked) && (commit[asked] || RULE == EARLY) && isEnough \
    && (sentTerm == term[asked] || RULE == ANY_TERM))

/* One step of the replica `n` alone. */
#define alone(n) \
    :: d_step { follows[n] != NIL || has(superseded, n) -> restart(n); settle() } \
    changes(n) rollbacks(n) recoveries(n)

/* `n` and `l` exchange messages. A third voter `v` may join an election. */
#define elects(n, l, v) \
    :: d_step { takesPart(l) && term[l] < TERMS && entries < ENTRIES && votes(n, l) \
            && (entries || l == 0 || l == 2 && LAST == 3) /* by symmetry */ \
            && (v == n || v <= LAST && votes(v, l) && !isQuorum(1 << l | 1 << n, l)) \
            && isQuorum(1 << l | 1 << n | 1 << v, l) -> \
        term[l]++; term[n] = term[l]; term[v] = term[l]; follow(n, NIL); follow(v, NIL); \
        lead(l); settle() }
#define between(n, l) \
    elects(n, l, 0) elects(n, l, 1) elects(n, l, 2) elects(n, l, 3) \
    :: d_step { leads(l) && hears(n, l) -> term[n] = term[l]; follow(n, l); settle() } \
    :: d_step { leads(l) && hears(n, l) -> term[n] = term[l]; follow(n, l); \
        tip[n] = tip[l]; match[l] = match[l] | 1 << n; settle() } \
    :: d_step { takesPart(n) && takesPart(l) && isSameEra(n, l) && term[n] < term[l] -> \
        term[n] = term[l]; follow(n, NIL); settle() } \
    heartbeats(n, l) query(n, l)

#define heartbeats(n, l) \
    :: d_step { RULE == ROUND && asked == NIL && leads(l) && commit[l] && lacksWrite(l) -> \
        hasBegun = 1; due = acknowledged; \
        asked = l; sentTerm = term[l]; roundIndex = commit[l]; responded = 1 << l } \
    :: d_step { RULE == ROUND && asked == l && leads(l) && term[l] == sentTerm && hears(n, l) -> \
        term[n] = term[l]; follow(n, l); responded = responded | 1 << n; \
        if :: isQuorum(responded, l) -> answer(roundIndex) :: else fi }
/* The hardest read begins just before its query is made, and asks a replica that lacks a write. */
#define query(n, l) \
    :: d_step { RULE != ROUND && asked == NIL && mayConfirm(n, l) \
            && (lacksWrite(l) || RULE == CACHED) -> \
        asked = l; sender = n; sentTerm = term[n]; \
        hasBegun = RULE != CACHED; due = acknowledged; settle() }

#ifdef CHANGE
#define mayAppend(n) (leads(n) && commit[n] && entries < ENTRIES && !has(absent, 3))
#define changes(n) \
    :: d_step { mayAppend(n) && commit[n] == tip[n] && incoming[tip[n]] == OLD -> \
        append(n, NEW, OLD); settle() } \
    :: d_step { mayAppend(n) && commit[n] == tip[n] && outgoing[tip[n]] -> \
        append(n, NEW, 0); settle() } \
    :: d_step { mayAppend(n) && commit[n] != tip[n] && outgoing[tip[n]] -> \
        append(n, OLD, 0); settle() }
#else
#define changes(n)
#endif

#ifdef ROLLBACK
#define rollbacks(n) \
    :: atomic { rolledBack == NIL && !has(absent, n) && term[n] -> \
        do :: oldTerm < term[n] && oldTerm < TERMS -> oldTerm++ :: break od; \
        do :: oldTip < entries -> oldTip++ :: break od; \
        if \
        :: d_step { termOf[oldTip] <= oldTerm -> rolledBack = n; isHeldBack = 1; \
            term[n] = oldTerm; tip[n] = oldTip; restart(n); settle() } \
        :: else \
        fi; \
        oldTerm = 0; oldTip = 0 } \
    unnoticed(n)
#else
#define rollbacks(n)
#endif

#ifdef NOTICED
#define unnoticed(n)
#else
#define unnoticed(n) \
    :: d_step { rolledBack == n -> isHeldBack = !isHeldBack; restart(n); settle() }
#endif

#ifdef RECOVERY
#define recoveries(n) \
    :: d_step { !hasRecovered && isReady(n) && entries < ENTRIES -> hasRecovered = 1; \
        term[n] = NEW_ERA; follow(n, n); append(n, 1 << n, 0); settle() } \
    :: d_step { hasRecovered && term[n] < NEW_ERA -> superseded = superseded | 1 << n; \
        if :: leads(n) -> follow(n, NIL) :: else fi; settle() }
#else
#define recoveries(n)
#endif

active proctype group() {
    d_step {
        c_code { RULE = atoi(getenv("RULE")); };
        incoming[0] = OLD;
#if defined(WIPE) || !defined(CHANGE)
        absent = 1 << 3
#endif
    }
    do
    alone(0) alone(1) alone(2)
    between(0, 1) between(0, 2) between(1, 0) between(1, 2) between(2, 0) between(2, 1)
#ifdef CHANGE
    alone(3) between(0, 3) between(1, 3) between(2, 3) between(3, 0) between(3, 1) between(3, 2)
#endif
#ifdef WIPE
    :: d_step { has(absent, 3) -> absent = 1 << 2; restart(2); term[2] = 0; tip[2] = 0; settle() }
#endif
    :: d_step { asked != NIL && !hasBegun -> hasBegun = 1; due = acknowledged; settle() }
    :: d_step { RULE != ROUND && hasBegun && isConfirmed -> answer(commit[asked]) }
    od
}
