import testing from './testing.js';

export const { Cluster, ClusterError } = testing;
