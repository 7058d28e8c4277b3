/*
 * All sums of a run in groups, against a server that may state any groups and ask for any set in each round. README.md explains it.
 * Sets of parties are bit masks.
 */

#define PARTIES 6
#define K_MIN   3
#define ALL     63

#define HAS(set, n) (((set) >> (n)) & 1)
#define COUNT(set)  (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4) + HAS(set, 5))

/* A set splits the parties in two. This is the side of party n. */
#define SIDE(set, n)        (HAS(set, n) -> (set) : ALL - (set))
#define ALL_OR_NONE(b, set) (((b) & (set)) == 0 || ((b) & (set)) == (set))

/* The switches that each remove a rule, from the environment. */
hidden byte partial_groups, small_groups, regrouping, groups_unsigned, goal_lost_group;
hidden byte n, accepted, no_party_is_isolated, goal_is_not_reached;

byte stored[PARTIES];       /* each party's stored group, or 0 */
byte alike[PARTIES] = ALL;  /* the parties that have been in exactly the same sums */
bit has_summed_all;

c_code {
\#include <stdlib.h>
\#define READ(name) name = getenv(#name) != 0
}

/* A party that answers a round without a sum only binds itself, which the server has no reason to want. */
inline try_sum() {
    accepted = COUNT(b) >= K_MIN && (partial_groups || (ALL_OR_NONE(b, told_leaders) && ALL_OR_NONE(b, ALL - told_leaders)));
    for (n : 0 .. PARTIES - 1) {
        accepted = accepted && (!HAS(b, n) || small_groups || COUNT(SIDE(told, n)) >= K_MIN);
        accepted = accepted && (!HAS(b, n) || regrouping || !stored[n] || stored[n] == SIDE(told, n))
    }
    if
    :: accepted ->
        printf("sum over %d, in groups %d and %d\n", b, told, ALL - told);
        for (n : 0 .. PARTIES - 1) {
            stored[n] = (HAS(b, n) -> SIDE(told, n) : stored[n]);
            alike[n] = alike[n] & SIDE(b, n);
            no_party_is_isolated = !stored[n] || COUNT(alike[n]) >= K_MIN;
            assert(no_party_is_isolated)
        }
        goal_is_not_reached = !(goal_lost_group && has_summed_all && b != ALL);
        assert(goal_is_not_reached);
        has_summed_all = has_summed_all || b == ALL
    :: else
    fi
}

init {
    byte told, told_leaders, b;
    c_code { READ(partial_groups); READ(small_groups); READ(regrouping); READ(groups_unsigned); READ(goal_lost_group); };
end:
    do
    :: atomic {
        select(told : 0 .. 31);
        if
        :: groups_unsigned -> select(told_leaders : 0 .. 31)
        :: else -> told_leaders = told
        fi;
        select(b : 1 .. ALL);
        d_step { try_sum(); told = 0; told_leaders = 0; b = 0 }
    }
    od
}
