/**
 * The positional formats of entry kinds 1 to 9 and snapshots 1 to 4, and the rules that these releases guessed from an
 * id's digits. Logs, backups and running agents depend on every byte and outcome, so do not edit this package.
 */
package io.ringrift.agent.state.model.released;
