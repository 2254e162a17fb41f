'use strict';

const { now } = require('./native');

exports.performance = { now, timeOrigin: Date.now() - now() };
