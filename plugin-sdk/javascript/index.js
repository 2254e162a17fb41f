'use strict';

const { defineModule, MgrModule } = require('./lib/define.js');
const { CommandError, HostError } = require('./lib/errors.js');
const { JobStep } = require('./lib/jobs.js');
const { RouteError, RouteResponse } = require('./lib/routes.js');
const { EventStream } = require('./lib/server-events.js');
const { Findings } = require('./lib/findings.js');
const { Table, Tables } = require('./lib/table.js');

module.exports = {
  defineModule, MgrModule, CommandError, EventStream, Findings, HostError, JobStep, RouteError, RouteResponse, Table, Tables,
};
