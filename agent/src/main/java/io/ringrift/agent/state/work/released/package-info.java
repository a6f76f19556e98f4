/**
 * The rules under which finished work shared the heap, up to entry kind 12. Stored logs replay them, and they apply until
 * every voter is upgraded. Their outcomes never change. Pure.
 */
package io.ringrift.agent.state.work.released;
