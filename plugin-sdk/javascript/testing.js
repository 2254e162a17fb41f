'use strict';

const { Cluster, ClusterError } = require('./lib/testing/cluster.js');

module.exports = { Cluster, ClusterError };
