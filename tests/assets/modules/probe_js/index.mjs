// Performs one operation on a target that the test has set up. The command fails if the operation does.
import { execFileSync, spawn } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import { defineModule } from 'mgrp';
import { planted } from './planted.mjs';

const LOOPBACK = '127.0.0.1';

/** @param {any} emitter @param {string} event @param {(emitter: any) => void} close */
const until = (emitter, event, close) => new Promise((resolve, reject) => {
  emitter.once('error', reject).once(event, () => resolve(close(emitter)));
});

/** @param {string} port */
async function sendDatagram(port) {
  const socket = (await import('node:dgram')).createSocket('udp4');
  await new Promise((resolve, reject) => {
    socket.once('error', reject).send('x', Number(port), LOOPBACK, (error) => (error ? reject(error) : resolve(socket.close())));
  });
}

/** @param {string} name */
function createOwnFile(name) {
  const path = `${process.env.HOME}/${name}`;
  fs.writeFileSync(path, name);
  return path;
}

/** @param {string} folder */
async function copies(folder) {
  const [source, replaced] = [createOwnFile('new'), createOwnFile('old')];
  fs.chmodSync(source, 0o741);
  fs.utimesSync(source, 1, 2);
  await fs.promises.copyFile(source, replaced);
  fs.cpSync(source, `${folder}/copy`, { preserveTimestamps: true });
  const seen = `${fs.readFileSync(replaced)} ${fs.statSync(replaced).mode.toString(8)} ${fs.statSync(`${folder}/copy`).mtimeMs}`;
  if (seen !== 'new 100741 2000') throw new Error(seen);
}

/** @type {Record<string, (target: string, mgr: any) => unknown>} */
const operations = {
  read: (path) => fs.readFileSync(path, 'utf8'),
  write: (path) => fs.writeFileSync(path, 'written'),
  stat: (path) => fs.statSync(path).size,
  chmod: (path) => fs.chmodSync(path, 0o600),
  copies,
  copy_to: (path) => fs.copyFileSync(createOwnFile('source'), path),
  move_to: (path) => fs.renameSync(createOwnFile('source'), path),
  remove: (path) => fs.unlinkSync(path),
  unix: (path) => until(net.connect(path), 'connect', (socket) => void socket.destroy()),
  signal: (pid) => process.kill(Number(pid), 'SIGCONT'),
  signal_child: () => until(spawn('/bin/sleep', ['60']).once('spawn', function stop() { this.kill(); }), 'exit', () => {}),
  connect: (port) => until(net.connect(Number(port), LOOPBACK), 'connect', (socket) => void socket.destroy()),
  http: (port) => fetch(`http://${LOOPBACK}:${port}/`),
  udp: sendDatagram,
  listen: (port) => until(net.createServer().listen(Number(port), LOOPBACK), 'listening', (server) => void server.close()),
  program: (path) => execFileSync(path),
  planted,
  option: (name, mgr) => mgr.cephOption(name),
  document: async (name, mgr) => JSON.stringify(await mgr.get(name)),
};

export default defineModule({
  commands: {
    'probe name=operation,type=CephString name=target,type=CephString,req=false': {
      desc: 'Perform an operation',
      perm: 'r',
      handler: async ({ operation, target }, mgr) => String(await operations[String(operation)](String(target), mgr)),
    },
  },
});
