/**
 * The operator of {@code RingRiftCluster} resources. Start reading at {@code reconcile}. Each feature has a package with
 * its pure decisions; what touches the world lies in the feature's {@code io} package.
 */
package io.ringrift.operator;
