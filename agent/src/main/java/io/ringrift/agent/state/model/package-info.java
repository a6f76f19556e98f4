/** Commands, their answers, and the records that those carry. Their encoding is stored, so it never changes. Pure. */
package io.ringrift.agent.state.model;
