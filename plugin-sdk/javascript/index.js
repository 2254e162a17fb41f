'use strict';

const { defineModule, MgrModule } = require('./lib/define.js');
const { CommandError, HostError } = require('./lib/errors.js');
const { RouteError, RouteResponse } = require('./lib/routes.js');
const { Table } = require('./lib/table.js');

module.exports = { defineModule, MgrModule, CommandError, HostError, RouteError, RouteResponse, Table };
