import testing from './testing.js';

export const { Cluster, ClusterError, createTestHost } = testing;
