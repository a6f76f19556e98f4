/** Workers with limited tokens. They are no members, so no failure detector says when they have gone. */
package io.ringrift.agent.state.outside;
