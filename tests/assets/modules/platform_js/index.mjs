// Uses what the guide says that Jint has of Node. The answer must be the same on both.
import crypto from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import fs from 'node:fs';
import { readFile } from 'fs/promises';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import * as timers from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import util from 'node:util';
import { defineModule } from 'mgrp';
import { names, twice } from '#parts/twice';

const PATHS = ['', '/', 'a', '/a/b/../c.tar.gz', '../a/./b/', '/../.x'];
const failure = (promise) => promise.catch((error) => [error.name, error.code].filter((word) => typeof word === 'string'));

const probes = {
  modules: () => [twice(2), names, path.basename(fileURLToPath(import.meta.url))],
  buffer: () => ['hex', 'base64', 'base64url', 'latin1'].map((form) => Buffer.from('?ä€😀>').toString(form))
    .concat(Buffer.from('P8Ok4oKs8J+YgD4=', 'base64').toString(), Buffer.byteLength('€'), btoa('ä'), atob('5A==')),
  bytes: () => [Buffer.concat([Buffer.alloc(3, 'ab'), Buffer.from([1])]).slice(1), Buffer.from('äbc').indexOf('bc')],
  text() {
    const decoder = new TextDecoder();
    return [...new TextEncoder().encode('a€😀')].map((byte) => decoder.decode(Uint8Array.of(byte), { stream: true }));
  },
  marks: () => ['utf-8', 'utf-16le'].flatMap((encoding) => [false, true].map((ignoreBOM) =>
    new TextDecoder(encoding, { fatal: true, ignoreBOM }).decode(Buffer.from('\uFEFF\uFEFFä\uFFFD', encoding)))),
  streamedMark() {
    const decoder = new TextDecoder();
    return [...Buffer.from('\uFEFFa\uFEFF')].map((byte) => decoder.decode(Uint8Array.of(byte), { stream: true }));
  },
  invalidText: () => Promise.all(['utf-8', 'utf-16le'].map(async (encoding) =>
    new TextDecoder(encoding, { fatal: true }).decode(Uint8Array.of(0xe4))).map((decoded) => decoded.catch((error) => error.name))),
  path: () => PATHS.map((one) => [path.normalize(one), path.dirname(one), path.extname(one), path.relative('/a/x', `/${one}`)]),
  url() {
    const url = new URL('../b c?x=1&y=a+b%26#h', 'HTTPS://me:p%40ss@[::1]:443/a/a/');
    url.searchParams.set('x', 'ä =');
    return [url, url.origin, url.password, [...url.searchParams], fileURLToPath(pathToFileURL('/a b/#%41ä'))];
  },
  punycode: () => new URL('http://bücher.example/').href,
  format: () => util.format('%s %d %j %%', 'a', '2', { b: 1 }, [1, 'x', null], { 'a b': new Map([[1, 2n]]) }),
  clone: () => util.inspect(structuredClone({ at: new Date(0), set: new Set([[1]]) })),
  crypto: () => [crypto.createHmac('sha256', 'k').update('a').update(Buffer.from('b')).digest('hex'), crypto.randomUUID()[14]],
  os: () => os.constants.errno,
  async order() {
    const seen = [];
    const emitter = new EventEmitter().once('a', (value) => seen.push(value));
    clearTimeout(setTimeout(() => seen.push('never')));
    setTimeout(() => emitter.emit('a', 'timer') && emitter.emit('a', 'again'), 1);
    queueMicrotask(() => seen.push('micro'));
    await once(emitter, 'a');
    return [seen, await failure(timers.setTimeout(1e6, 0, { signal: AbortSignal.abort() })), await timers.setImmediate(1)];
  },
  async files({ folder }) {
    fs.mkdirSync(`${folder}/a/b`, { recursive: true });
    fs.writeFileSync(`${folder}/a/x`, 'one', { mode: 0o600 });
    await util.promisify(fs.appendFile)(`${folder}/a/x`, Buffer.from('two'));
    fs.renameSync(`${folder}/a/x`, `${folder}/a/y`);
    const seen = [fs.readdirSync(`${folder}/a`), await readFile(`${folder}/a/y`, 'utf8'), fs.statSync(`${folder}/a/y`).size];
    seen.push(await failure(fs.promises.writeFile(`${folder}/a/y`, '', { flag: 'wx' })));
    fs.rmSync(`${folder}/a`, { recursive: true });
    return [seen, await failure(readFile(`${folder}/a/y`)), fs.existsSync('plugin.json')];
  },
  async fetch({ url }) {
    const response = await fetch(`${url}/a?b`, { method: 'PUT', headers: { 'Content-Type': 'a/b' }, body: 'ä'.repeat(50_000) });
    const text = await response.text();
    const aborted = await failure(fetch(url, { signal: AbortSignal.abort() }));
    return [response.status, response.ok, response.headers.get('X-Seen'), text.slice(-2), text.length, aborted];
  },
  async http({ url }) {
    const [response] = await once(http.get(url.replace('//', '//me:p%40ss@')), 'response');
    return response.resume().headers['x-seen'];
  },
  async net({ url }) {
    const socket = net.connect(Number(new URL(url).port), '127.0.0.1').setEncoding('utf8');
    socket.write('GET / HTTP/1.0\r\n\r\n');
    return (await once(socket, 'data'))[0].slice(0, 12);
  },
};

export default defineModule({
  commands: {
    'platform name=url,type=CephString': {
      desc: 'Try it all, with a server that echoes',
      perm: 'r',
      async handler({ url }, mgr) {
        const lines = [];
        for (const [name, probe] of Object.entries(probes)) {
          lines.push(`${name} ${JSON.stringify(await probe({ url, folder: mgr.dataDir }))}`);
        }
        return lines.join('\n');
      },
    },
  },
});
