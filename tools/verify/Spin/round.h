/* Constants of the model and of the check of the server's view. */

#define PARTIES      3  /* honest parties; one more is the server's, and is in every set */
#define LIVES        4  /* life p is party p's first process, and the last life is the restarted process */
#define REBORN       3
#define K_MIN        3
#define MAX_ATTEMPTS 3

/* Round requests, by their path. Both have the same round number. */
#define LOCKED 1
#define IMMEDIATE 2

/* Leader sets of three slots. Party j holds slot j if j < honest_slots. The other slots and the spare are the server's. */
#define ELECTED              1
#define WITHOUT(slot)        (2 + (slot))
#define LOST(set)            ((set) - 2)
#define IS_HONEST(slot, set) (slot < honest_slots && set != WITHOUT(slot))

/* Sets of lives are bit masks. */
#define HAS(set, n)  (((set) >> (n)) & 1)
#define BITS(set)    HAS(set, 0), HAS(set, 1), HAS(set, 2), HAS(set, 3)
#define COUNT(set)   (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
