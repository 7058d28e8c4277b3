/*
 * One round with locked sums, against a server that may send any message at any time. README.md explains the abstractions.
 *
 * A message that an honest node has sent stays in the state, so the server can deliver it to any node, at any later time or never.
 * Each step below is one honest node's reaction to such messages, and to whatever the server and its accomplices can sign themselves.
 */

#include "round.h"

/* The bounds, and the switches that each remove a rule. view.h reads them from the environment, so that one build serves all. */
hidden byte honest_slots, attempts, restarts, equivocation;
hidden byte no_lock, key_with_correction, correction_without_lock, second_vector, channel_survives_restart;
hidden byte no_affirmations, affirmation_of_any_life;
hidden byte reseal_in_one_set, replace_in_one_set, one_set_unchecked, sign_after_key, no_digests, seeds_ignore_leaders;

typedef Life {
    byte request;       /* 0 for a life that does not exist */
    byte opened;        /* the leader set when the round opened, which the seeds bind */
    byte affirmed;      /* the leader set after a replacement: the lost slot's seed has gone to the spare */
    byte vectors
}

typedef Leader {
    byte attempt;
    byte digest[MAX_ATTEMPTS];          /* each attempt's digest: B, as a set of lives, */
    byte signed_under[MAX_ATTEMPTS];    /* and the leader set */
    byte replacement;                   /* the leader set that it has signed for */
    byte locked;                        /* B*, the set of its locked sum */
    byte released                       /* B, the set of its release */
}

Life life[LIVES];
Leader leader[2];
byte restarted = PARTIES;   /* the party that has restarted, if less than PARTIES */

c_code {
\#include "view.h"
}

#define LEADERS(n)   (life[n].affirmed -> life[n].affirmed : life[n].opened)
#define LEADS(j)     (j < honest_slots && LEADERS(j) != WITHOUT(j))
#define PAUSED(j)    (leader[j].replacement && !life[j].affirmed)
#define MAY_SIGN(j)  (LEADS(j) && (!leader[j].released || sign_after_key))

/* P4's bound, c + R <= N_l - 1. */
#define IN_BOUND(set) (IS_HONEST(0, set) || IS_HONEST(1, set))

/* A set names one channel of each of its parties. The server decides which of a restarted party's two a leader has. */
#define IS_SET(b) (COUNT(b) + 1 >= K_MIN && (!HAS(b, REBORN) || (restarted < PARTIES && !HAS(b, restarted))))

#define OTHER_LIFE(n)    (n == REBORN -> (restarted) : (n == restarted -> REBORN : n))
#define AFFIRMS(n, set)  (life[n].affirmed == set || (affirmation_of_any_life && life[OTHER_LIFE(n)].affirmed == set))
#define ADMITS(j, b, n)  (!HAS(b, n) || !life[j].affirmed || no_affirmations || AFFIRMS(n, life[j].affirmed))
#define ADMITS_ALL(j, b) (ADMITS(j, b, 0) && ADMITS(j, b, 1) && ADMITS(j, b, 2) && ADMITS(j, b, 3))

#define APPROVES(j, set) (!IS_HONEST(j, set) || leader[j].replacement == set)

#define LAST(j)     (leader[j].attempt - 1)
#define SIGNED(j)   leader[j].digest[LAST(j)]
#define SAME_DIGEST(j, other) (leader[other].digest[LAST(j)] == SIGNED(j) && leader[other].signed_under[LAST(j)] == LEADERS(j))
#define AGREED(j)   (LEADS(j) && !PAUSED(j) && SAME_DIGEST(j, j) \
                     && (no_digests || !IS_HONEST(1 - j, LEADERS(j)) || SAME_DIGEST(j, 1 - j)))

hidden byte no_mask_is_used_twice, no_leader_releases_two_sets, leaders_release_the_same_set, only_sums_follow, goal_is_not_reached;

inline check_view() {
    c_code { only_sums_follow = view_gives_only_sums(); goal_is_not_reached = !goal_is_reached(); };
    assert(only_sums_follow);
    assert(goal_is_not_reached)
}

inline send_vector(n) {
    printf("life %d sends a masked vector\n", n);
    life[n].vectors++;
    c_code { no_mask_is_used_twice = masks_are_fresh(); };
    assert(no_mask_is_used_twice);
    check_view()
}

/* A locked sum is uniformly random until the release, so the server loses nothing if it names B* only then. */
inline release_for(j, b, expected) {
    printf("leader %d locked lives %d%d%d%d, and releases lives %d%d%d%d\n", j, BITS(expected), BITS(b));
    no_leader_releases_two_sets = !leader[j].released;
    assert(no_leader_releases_two_sets);
    leader[j].locked = expected;
    leader[j].released = b;
    check_view()
}

/* A party's steps */

inline open_round(n) {
    if
    :: n == 0 || equivocation ->
        if :: life[n].request = LOCKED :: life[n].request = IMMEDIATE fi;
        if
        :: life[n].opened = ELECTED
        :: equivocation && IN_BOUND(WITHOUT(0)) -> life[n].opened = WITHOUT(0)
        :: equivocation -> life[n].opened = WITHOUT(1)
        :: equivocation -> life[n].opened = WITHOUT(2)
        fi
    :: else -> life[n].request = life[0].request; life[n].opened = ELECTED
    fi;
    printf("life %d opens request %d under leader set %d\n", n, life[n].request, life[n].opened);
    send_vector(n)
}

inline open_again(n) {
    d_step { second_vector && life[n].vectors == 1 -> send_vector(n) }
}

/* A round with one possible set promises R = 0, so the bound does not excuse a reseal in it. */
inline reseal(n, set) {
    d_step {
        LEADERS(n) == ELECTED && APPROVES(0, set) && APPROVES(1, set) &&
        (life[n].request == LOCKED -> IN_BOUND(set) : reseal_in_one_set) ->
        printf("life %d reseals its seed of slot %d to the spare, and affirms\n", n, LOST(set));
        life[n].affirmed = set;
        check_view()
    }
}

/* A leader's steps */

/* Attempt 1 is the early one, before any replacement. */
inline sign_digest(j, b, number) {
    d_step {
        leader[j].attempt < number && number <= attempts && MAY_SIGN(j) && life[j].request == LOCKED && !PAUSED(j) &&
        (number > 1 || !leader[j].replacement) && IS_SET(b) && ADMITS_ALL(j, b) ->
        printf("leader %d signs lives %d%d%d%d in attempt %d\n", j, BITS(b), number);
        leader[j].attempt = number;
        leader[j].digest[number - 1] = b;
        leader[j].signed_under[number - 1] = LEADERS(j)
    }
}

inline release_agreed(j, expected) {
    d_step {
        leader[j].attempt && leader[j].released != SIGNED(j) && AGREED(j) && IS_SET(expected) ->
        release_for(j, SIGNED(j), expected);
        leaders_release_the_same_set = !leader[1 - j].released || !leader[1 - j].attempt ||
            leader[1 - j].signed_under[LAST(1 - j)] != LEADERS(j) || leader[1 - j].released == SIGNED(j);
        assert(leaders_release_the_same_set)
    }
}

inline release_with_upload(j, b) {
    d_step {
        life[j].request == IMMEDIATE && LEADS(j) && !leader[j].released && IS_SET(b) && (COUNT(b) == PARTIES || one_set_unchecked) ->
        release_for(j, b, b);
        leaders_release_the_same_set = life[1 - j].request != IMMEDIATE || !leader[1 - j].released ||
            COUNT(leader[1 - j].released) == COUNT(b);
        assert(leaders_release_the_same_set)
    }
}

inline sign_replacement(j, set) {
    d_step {
        MAY_SIGN(j) && LEADERS(j) == ELECTED && set != WITHOUT(j) && !leader[j].replacement &&
        (life[j].request == LOCKED || replace_in_one_set) ->
        printf("leader %d signs the replacement of slot %d\n", j, LOST(set));
        leader[j].replacement = set
    }
}

#define PARTY(n)    :: reseal(n, WITHOUT(0)) :: reseal(n, WITHOUT(1)) :: reseal(n, WITHOUT(2)) :: open_again(n)
#define CLOSE(j, b) \
    :: release_agreed(j, b) :: release_with_upload(j, b) :: sign_digest(j, b, 1) :: sign_digest(j, b, 2) :: sign_digest(j, b, 3)

/* The numbers are all sets of two or three lives. */
#define LEADER(j) \
    :: sign_replacement(j, WITHOUT(0)) :: sign_replacement(j, WITHOUT(1)) :: sign_replacement(j, WITHOUT(2)) \
    CLOSE(j, 3) CLOSE(j, 5) CLOSE(j, 6) CLOSE(j, 9) CLOSE(j, 10) CLOSE(j, 12) CLOSE(j, 7) CLOSE(j, 11) CLOSE(j, 13) CLOSE(j, 14)

init {
    atomic {
        c_code { read_settings(); };
        open_round(0); open_round(1); open_round(2);
        if
        :: restarts ->
            /* Party 1 is like party 0 if it leads, and otherwise like party 2. */
            if :: restarted = 2 :: restarted = 0 fi;
            printf("life %d is party %d after a restart\n", REBORN, restarted);
            open_round(REBORN)
        :: else
        fi
    }
end:
    do
    LEADER(0) LEADER(1)
    PARTY(0) PARTY(1) PARTY(2) PARTY(REBORN)
    od
}
