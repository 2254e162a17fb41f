'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { test } = require('node:test');
const { Runner } = require('../lib/runner.js');

const SDK = JSON.stringify(path.join(__dirname, '../index.js'));
const HI = 'hi: { handler() {} }';

const CASES = [
  ['a field that is not static', `class extends MgrModule { commands = { ${HI} }; }`, /'hi' in the field 'commands'/],
  ['a misspelled field', `class extends MgrModule { static COMMANDS = { ${HI} }; }`, /'hi' in the field 'COMMANDS'/],
  ['a function', `defineModule({ commands: () => ({ ${HI} }) })`, /not a plain object/],
  ['a map', "defineModule({ commands: new Map([['hi', () => '']]) })", /not a plain object/],
  ['a misplaced brace', `defineModule({ commands: { a: { handler() {}, ${HI} } } })`, /'hi' .* inside the command 'a'/],
  ['a late command', "defineModule({ commands: {}, load() { this.commands.hi = () => ''; } })", /'hi' .* added in load/],
  ['a repeated key', `defineModule({\n  commands: {\n    ${HI},\n    ${HI},\n  },\n})`, /^index.js:5: 'hi' is declared twice/],
  ['a second table', `defineModule({\n  commands: { ${HI} },\n  commands: {},\n})`, /^index.js:4: 'commands' is declared twice/],
  ['nothing for a comment', `defineModule({\n  commands: {\n    /*\n    ${HI},\n    */\n    ${HI},\n  },\n})`, /^$/],
  ['nothing for another table', `defineModule({\n  commands: {\n    ${HI},\n  },\n  options: {\n    hi: {},\n  },\n})`, /^$/],
  ['nothing for other data', `class extends MgrModule {\n  static commands = { ${HI} };\n  commands = { sent: 0 };\n}`, /^$/],
  ['nothing for a counter', 'class extends MgrModule { commands = { sent: 0 }; }', /^$/],
];

for (const [name, definition, expected] of CASES) {
  test(`a module loads, and the runner reports ${name}`, async (context) => {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mgrp-'));
    context.after(() => fs.rmSync(folder, { recursive: true }));
    const source = `const { defineModule, MgrModule } = require(${SDK});\nmodule.exports = ${definition};`;
    fs.writeFileSync(path.join(folder, 'index.js'), source);

    const declared = await new Runner({ notify() {} }).request('initialize', { module: 'a', path: folder, options: {}, store: {} });

    assert.match(declared.lost_commands?.join('\n') ?? '', expected);
    assert.notDeepEqual(declared.lost_commands, []);
  });
}
