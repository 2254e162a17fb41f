// The runner for --debug: `node debug.mjs PORT wait|run`.
// It does not use --inspect-wait, because the processes that a module forks would inherit that option and its port.
import inspector from 'node:inspector';

const [port, mode] = process.argv.splice(2);
inspector.open(Number(port), '127.0.0.1', mode === 'wait');
await import('./runner.mjs');
