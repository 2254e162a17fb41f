// Prints the size of a Node.js module's live heap and buffers at intervals.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** @param {string} name */
export function startProbe(name) {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  setInterval(() => {
    collect();
    const { heapUsed, external } = process.memoryUsage();
    process.stderr.write(`live-heap ${name} ${process.pid} ${Math.floor(Date.now() / 1000)} ${heapUsed + external}\n`);
  }, 15_000).unref();
}
