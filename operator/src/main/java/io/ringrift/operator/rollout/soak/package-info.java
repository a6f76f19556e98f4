/** What a soak counts and tolerates, how it is shown, and the forecast from the shadow. Pure. */
package io.ringrift.operator.rollout.soak;
