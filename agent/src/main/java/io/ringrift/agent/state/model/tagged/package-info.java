/** The schemas of entry kind 10, snapshot 5, and all later ones. To store a new field, add a line here. */
package io.ringrift.agent.state.model.tagged;
