// Has one option of each type, named after the type, and prints their values.
'use strict';
const { defineModule } = require('mgrp');

const TYPES = ['bool', 'int', 'uint', 'size', 'float', 'secs', 'millisecs', 'uuid'];

module.exports = defineModule({
  options: Object.fromEntries(TYPES.map((type) => [type, { type }])),
  commands: {
    'value name=name,type=CephString': {
      desc: 'Print an option as JSON', perm: 'r',
      handler: ({ name }, mgr) => JSON.stringify(mgr.options[name]),
    },
  },
});
