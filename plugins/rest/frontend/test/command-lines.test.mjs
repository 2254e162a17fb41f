// Gives generated values of every form to commandLine(), and the lines to bash, Ceph's CLI and 'mgrp ceph'. SEED selects other values.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual, promisify } from 'node:util';
import { request } from 'playwright-core';
import { commandLine } from '../src/commandLine.ts';
import { argumentsOf, withoutSecrets } from '../src/commandModel.ts';
import { MANAGER } from '../src/moduleHost.ts';
import { MGRP, startDev } from './kit.mjs';

const CASES_PER_COMMAND = 8;
const TEXTS = [
  'a', 'rbd.1', 'two  spaces', "it's", '"$HOME" `id` \\ * ; #', 'Zoë', 'a=b', 'a,b', '7', 'true', '-1', '-', '-x', '-f', '-h', '--',
  '--id', '--force', '--name=x', '--debug-ms=1', 'injectargs',
];
const BY_TYPE = {
  CephOsdName: ['3', 'osd.3'], CephPgid: ['1.2f'], CephName: ['mon.a', 'osd.3'], CephIPAddr: ['192.0.2.1'], CephFilepath: ['/dev/null'],
  CephEntityAddr: ['192.0.2.1:6800/0'], CephUUID: ['7e2f1c0a-5b1d-4c3e-9a77-0d6c8f4b2e19'],
};
const PARSER = join(import.meta.dirname, 'parse_lines.py');
const folder = mkdtempSync(join(tmpdir(), 'mgrp-lines-'));
let commands, host, descriptions, options;
let state = Number(process.env.SEED ?? 1);

/** A linear congruential generator, because Math.random() takes no seed. */
const random = () => (state = (Math.imul(state, 1664525) + 1013904223) >>> 0) / 2 ** 32;
const pick = (list) => list[Math.floor(random() * list.length)];

async function output(program, words, input = '') {
  const running = promisify(execFile)(program, words, { cwd: folder, maxBuffer: 2 ** 28 });
  running.child.stdin.end(input);
  return (await running).stdout;
}

async function readCluster(dev) {
  for (const module of ['checkup', 'diagnose', 'preview', 'rebalance']) await dev.ceph('mgr', 'module', 'enable', module);
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  const client = await request.newContext({ ignoreHTTPSErrors: true, extraHTTPHeaders: { Authorization: `Bearer ${dev.key}` } });
  const get = async (path) => (await client.get(new URL(`../api/v2/${path}`, dev.address).href)).json();
  [commands, host] = await Promise.all([get('cluster/command'), get('module_host')]).finally(() => client.dispose());
  options = JSON.parse(await dev.ceph('config', 'ls', '-f', 'json')).filter((name) => !name.includes('/'));
  descriptions = await output('/usr/bin/python3', [PARSER, join(dev.cwd, '.mgrp/ceph.conf')]);
}

before(async () => {
  const dev = await startDev('--mgrs', '1');
  await readCluster(dev).finally(() => dev.stop());
});
after(() => rmSync(folder, { recursive: true }));

function valueOf(type, schema, texts) {
  const words = texts.filter((text) => !text.includes(' '));
  if (schema.items) return Array.from({ length: pick([1, 2, 3]) }, () => valueOf(type, schema.items, words));
  if (schema.type === 'string') return pick(schema.enum ?? BY_TYPE[type] ?? texts);
  const numbers = schema.type === 'integer' ? [-1, 0, 1, 42] : [-0.5, 0, 0.25, 1];
  const allowed = numbers.filter((number) => number >= (schema.minimum ?? -Infinity) && number <= (schema.maximum ?? Infinity));
  return String(pick(allowed) ?? schema.minimum);
}

/** As a form returns them. The first case has only the required arguments and the second has all, both with plain text. */
function valuesOf(command, round) {
  const isGiven = ({ name, required }) => name !== 'format' && (required || round === 1 || (round > 1 && random() < 0.5));
  const values = Object.fromEntries(command.arguments.filter(isGiven).map(({ name, type, required, schema }) => [
    name, schema.type === 'boolean' ? !required || random() < 0.5 : valueOf(type, schema, round < 2 ? ['a'] : TEXTS)]));
  return round === 2 && /[wx]/.test(command.perm) ? { ...values, inbuf: 'data' } : values;
}

async function splitInBash(lines) {
  const script = `ceph() { printf '%s\\0' "$@"; printf '\\1'; }\n${lines.join('\n')}\n`;
  return (await output('bash', [], script)).split('\x01').slice(0, -1).map((words) => words.split('\0').slice(0, -1));
}

/** What 'mgrp ceph' sends for each line, to an admin socket that has the cluster's descriptions and runs nothing. */
async function parseInMgrp(lines) {
  const sent = lines.map(() => undefined);
  const marker = { sig: ['case', { name: 'number', type: 'CephInt' }], help: '', module: 'mon', perm: 'r' };
  const described = Object.entries(JSON.parse(descriptions));
  let current;
  // It asks again for each line, and reading all descriptions each time would take minutes.
  const isRival = ([, { sig }]) => current === undefined || sig[0] === lines[current].split(' ')[1];
  const server = createServer((socket) => socket.on('data', (data) => {
    const command = JSON.parse(data.toString().replace(/[\0\n]$/, ''));
    delete command.result_frame;
    const isListing = command.prefix === 'get_command_descriptions';
    if (command.prefix === 'case') current = command.number;
    else if (!isListing) sent[current] = command;
    const reply = Buffer.from(isListing ? JSON.stringify({ ...Object.fromEntries(described.filter(isRival)), marker }) : '{}');
    const length = Buffer.alloc(4);
    length.writeUInt32BE(reply.length);
    socket.end(Buffer.concat([length, reply]));
  })).listen(join(folder, 'lines.asok'));
  await once(server, 'listening');
  writeFileSync(join(folder, 'FILE'), 'data');
  const input = lines.map((line, index) => `case ${index}\n${line.slice('ceph '.length)}\n`).join('');
  // A line that it refuses has no command, which the comparison reports.
  await output(MGRP, ['ceph', '--admin-daemon', server.address()], input).catch((error) => console.error(error.stderr.slice(0, 2000)));
  server.close();
  return sent;
}

test("every form's line is parsed into its values by Ceph's CLI and by mgrp ceph", async (context) => {
  const forms = commands.filter(({ prefix }) => prefix !== 'get_command_descriptions');
  const all = forms.flatMap((command) => Array.from({ length: command.arguments.length > 0 ? CASES_PER_COMMAND : 1 }, (_, round) => {
    const values = valuesOf(command, round);
    return { prefix: command.prefix, values: withoutSecrets(command, values), line: commandLine(host, command, values) };
  }));
  const hasComma = ({ values }) => Object.values(values).some((value) => Array.isArray(value) && value.some((one) => one.includes(',')));
  const isAscii = ({ values }) => !JSON.stringify(values).includes('ë');
  assert.deepEqual(all.filter((one) => !one.line && !hasComma(one) && isAscii(one)), [], 'nothing else prevents a line here');

  const cases = all.filter(({ line }) => line);
  const words = await splitInBash(cases.map(({ line }) => line));
  const input = JSON.stringify({ descriptions, cases: cases.map((one, index) => ({ ...one, words: words[index] })) });
  const results = JSON.parse(await output('/usr/bin/python3', [PARSER], input));
  const valid = cases.map((one, index) => ({ ...one, ...results[index] })).filter(({ expected }) => expected);
  const sent = await parseInMgrp(valid.map(({ line }) => line));

  const wrong = valid.flatMap(({ line, expected, parsed, error }, index) => {
    const { input_file: file, ...rest } = expected;
    const command = file ? { ...rest, input_base64: btoa('data') } : rest;
    return [
      ...isDeepStrictEqual(parsed, expected) ? [] : [`${line}\n  Ceph's CLI: ${JSON.stringify(parsed)} ${error}`],
      ...isDeepStrictEqual(sent[index], command) ? [] : [`${line}\n  mgrp ceph: ${JSON.stringify(sent[index])}`],
    ];
  });
  context.diagnostic(`${forms.length} commands, ${valid.length} lines, ${all.length - cases.length} notes`);
  assert.equal(wrong.length, 0, `${wrong.length} wrong:\n${wrong.slice(0, 60).join('\n')}`);
  assert.deepEqual(forms.map(({ prefix }) => prefix).filter((prefix) => !valid.some((one) => one.prefix === prefix)), []);
});

test("a module's argument with the name of a configuration option comes after --", () => {
  const isExposed = (name) => !commandLine(MANAGER, { prefix: 'a', arguments: argumentsOf({ [name]: true }) }, { [name]: true })
    .startsWith('ceph a -- ');
  assert.ok(options.length > 1000);
  assert.deepEqual(options.filter(isExposed), []);
});

test("a value that would select another command is named, and one that the CLI would cut has no line", () => {
  const preview = commands.find(({ prefix }) => prefix === 'preview');
  const greet = commands.find(({ prefix }) => prefix === 'greet');
  assert.equal(commandLine(host, greet, { whom: 'Zoë' }), undefined);
  assert.equal(commandLine({ ...host, cli: 'mgrp ceph', commands: ['greet'] }, greet, { whom: 'Zoë' }), "mgrp ceph greet 'Zoë'");
  assert.equal(commandLine(host, preview, { words: ['add-hosts'] }), 'ceph preview --words=add-hosts');
  assert.equal(commandLine(host, preview, { words: ['-x', 'a,b'] }), undefined);
  assert.equal(commandLine(host, { prefix: 'get_command_descriptions', arguments: [] }, {}), undefined);
  const values = { who: 'mgr', name: 'a', value: '--\nb' };
  assert.equal(commandLine(host, { prefix: 'config set', arguments: argumentsOf(values) }, values), undefined);
});
