/*
 * The server's view as linear forms in the honest inputs, masks and locks. A form is a bit mask of its unknowns.
 *
 * Signs are dropped. That loses nothing while no mask is used twice and no leader releases two sets: a mask then occurs once with each
 * sign, so the matrix is totally unimodular, and has the same rank modulo 2 as in any ring.
 */
#include "round.h"

typedef unsigned __int128 Form;

enum { FIRST_LOCK = LIVES, FIRST_MASK = FIRST_LOCK + 2, MAX_FORMS = 32 };

static Form basis[MAX_FORMS];
static int basis_size;
static int goal_early, goal_dropout, goal_replacement, goal_one_set;

static int setting(const char *name) { return getenv(name) ? atoi(getenv(name)) : 0; }

#define READ(name) name = setting(#name)

static void read_settings(void) {
    READ(honest_slots); READ(attempts); READ(restarts); READ(equivocation);
    READ(no_lock); READ(key_with_correction); READ(correction_without_lock); READ(second_vector); READ(channel_survives_restart);
    READ(no_affirmations); READ(affirmation_of_any_life); READ(reseal_in_one_set); READ(replace_in_one_set);
    READ(one_set_unchecked); READ(sign_after_key); READ(no_digests); READ(seeds_ignore_leaders);
    READ(goal_early); READ(goal_dropout); READ(goal_replacement); READ(goal_one_set);
}

static Form unknown(int index) { return (Form)1 << index; }

/* PRG(s) of life n and a slot, as the life `deriver` computes it from its own request and leader set. */
static Form mask_of(int n, int slot, int deriver) {
    int channel = channel_survives_restart && n == REBORN ? now.restarted : n;
    int leaders = seeds_ignore_leaders ? 0 : now.life[deriver].opened - ELECTED;
    int request = now.life[deriver].request - LOCKED;
    return unknown(FIRST_MASK + ((channel * 2 + slot) * 2 + request) * 4 + leaders);
}

static Form masks_of_party(int n) {
    Form masks = 0;
    for (int slot = 0; slot < honest_slots; slot++)
        if (now.life[n].vectors && IS_HONEST(slot, now.life[n].opened)) masks ^= mask_of(n, slot, n);
    return masks;
}

static Form sum_of_leader(int slot, int set) {
    Form masks = 0;
    for (int n = 0; n < LIVES; n++)
        if (HAS(set, n)) masks ^= mask_of(n, slot, slot);
    return masks;
}

/* Gaussian elimination: the remainder is zero exactly if the form follows from the basis. */
static Form remainder_of(Form form) {
    for (int i = 0; i < basis_size; i++)
        if ((form ^ basis[i]) < form) form ^= basis[i];
    return form;
}

static void learn(Form form) {
    form = remainder_of(form);
    if (form) basis[basis_size++] = form;
}

/* The server gets every form of the release: a reconnected leader may repeat it as the whole sum. */
static void learn_from_leader(int slot) {
    struct Leader *own = &now.leader[slot];
    if (!own->released) return;
    Form lock = no_lock ? 0 : unknown(FIRST_LOCK + slot);
    Form expected = sum_of_leader(slot, own->locked);
    Form agreed = sum_of_leader(slot, own->released);
    learn(expected ^ lock);
    if (own->released == own->locked || key_with_correction) learn(lock);
    if (own->released != own->locked) learn(agreed ^ expected ^ (correction_without_lock ? 0 : lock));
    learn(agreed);
}

static void learn_view(void) {
    basis_size = 0;
    for (int n = 0; n < LIVES; n++) {
        if (now.life[n].vectors) learn(unknown(n) ^ masks_of_party(n));
        if (now.life[n].affirmed && LOST(now.life[n].affirmed) < honest_slots) learn(mask_of(n, LOST(now.life[n].affirmed), n));
    }
    for (int slot = 0; slot < honest_slots; slot++) learn_from_leader(slot);
}

/* The inputs are the lowest unknowns, so a set of lives is also the form of its sum. */
static int follows(int set) { return set && !remainder_of(set); }

/* P4: the only combinations of inputs that follow are a released set's sum, or those of two disjoint released sets. */
static int view_gives_only_sums(void) {
    int first = now.leader[0].released, second = now.leader[1].released;
    int both = first & second ? 0 : first | second;
    learn_view();
    for (int set = 1; set < 1 << LIVES; set++)
        if (set != first && set != second && set != both && follows(set)) return 0;
    return 1;
}

static int masks_are_fresh(void) {
    Form used = 0;
    for (int n = 0; n < LIVES; n++) {
        if (now.life[n].vectors > 1 || (used & masks_of_party(n))) return 0;
        used |= masks_of_party(n);
    }
    return 1;
}

/* Whether the round has given its sum in the way that a goal names. Call it after view_gives_only_sums. */
static int goal_is_reached(void) {
    struct Leader *own = &now.leader[0];
    if (!follows(own->released)) return 0;
    return (goal_early && own->attempt == 1 && own->locked == own->released)
        || (goal_dropout && COUNT(own->locked) > COUNT(own->released))
        || (goal_replacement && now.life[0].affirmed == WITHOUT(1))
        || (goal_one_set && now.life[0].request == IMMEDIATE);
}
