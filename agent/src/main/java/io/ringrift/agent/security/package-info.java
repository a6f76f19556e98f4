/** TLS, the credential, and the encryption of gossip. */
package io.ringrift.agent.security;
