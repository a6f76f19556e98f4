/** What the operator's metrics say of the clusters that it looks after. */
package io.ringrift.operator.metrics;
