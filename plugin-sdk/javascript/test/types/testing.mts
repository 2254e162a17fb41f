import { Cluster, ClusterError } from 'mgrp/testing';

const cluster = await Cluster.start(new URL('.', import.meta.url), { osds: 6, options: { place: 'moon' } });
const text: string = await cluster.ceph('hello you');
const errno: number = await cluster.failOsd(9).then(() => 0, (error) => (error instanceof ClusterError ? error.errno : 5));
await cluster.close();
await using disposed = await Cluster.start('.');
await disposed.failover();
export { errno, text };
