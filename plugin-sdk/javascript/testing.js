'use strict';

const { createTestHost } = require('./lib/test-host.js');
const { Cluster, ClusterError } = require('./lib/testing/cluster.js');

module.exports = { Cluster, ClusterError, createTestHost };
