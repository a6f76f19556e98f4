package io.ringrift.agent.search;

/** The ways in which an episode fails. */
enum Violation {
    /** An acknowledged key or work item is gone, or a read went behind an earlier answer. */
    LOST,
    /** An epoch has two leaders, a token two owners, a version two values, or an index two states. */
    UNEQUAL,
    /** The leader counts an entry that the follower has not synced. */
    UNSTORED,
    /** A peer uses other voters than its log and snapshot name. */
    CONFIGURATION,
    /** An epoch acts after a higher one. */
    TWO_LEADERS,
    /** A leader's {@code since_epoch} covers another leader's epoch. */
    SINCE_EPOCH,
    /** Two {@code lead} functions overlap. */
    TWO_FUNCTIONS,
    TOKEN_FELL,
    TWO_HOLDERS,
    /** The cluster has not recovered, long after the last fault. */
    STALL,
    /** The agents report a lost majority of disks, which only a person's recovery would end. */
    RECOVERY,
    /** A trap has not sprung, so the schedule has not tested what it was written for. */
    MISSED_TRAP,
    /** An agent or its Ratis has logged an error with an unchecked exception, such as a failed assertion. */
    EXCEPTION,
    /** The schedule is invalid, or the search itself has failed. */
    HARNESS
}
