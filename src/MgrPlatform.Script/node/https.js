'use strict';

module.exports = require('./http.js').clientOf('https:');
