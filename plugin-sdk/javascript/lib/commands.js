'use strict';

const { Buffer, isUtf8 } = require('node:buffer');
const { CommandError, HostError, summary, traceback } = require('./errors.js');
const { unknownProperties } = require('./properties.js');
const { Findings, findingsReply } = require('./findings.js');
const { Table, Tables, tableMembers } = require('./table.js');

const EINVAL = -22;
const DENIALS = new Set([-13, -1]); // EACCES and EPERM.
const NOT_ARGUMENTS = new Set(['prefix', 'format', 'target']);

/** Splits Ceph's declaration: `fs status name=fs,type=CephString,req=false` is the prefix `fs status` and one argument, `fs`. */
function parseSignature(signature) {
  const words = signature.trim().split(/\s+/);
  const first = words.findIndex((word) => word.includes('='));
  const prefix = (first === -1 ? words : words.slice(0, first)).join(' ');
  const args = (first === -1 ? [] : words.slice(first)).map((word) => /(?:^|,)name=([^,]+)/.exec(word)?.[1]);
  if (prefix === '') {
    throw new TypeError(`command "${signature}": a declaration must start with the command's name`);
  }
  if (args.includes(undefined)) {
    throw new TypeError(`command "${signature}": each argument is name=…,type=…; do not put spaces around "=" or ","`);
  }
  return { prefix, args };
}

/** Checks a module's command table and gives a map from prefix to command. */
function declareCommands(commands, handlerOf) {
  const byPrefix = new Map();
  for (const [signature, command] of Object.entries(commands ?? {})) {
    const { prefix, args } = parseSignature(signature);
    if (byPrefix.has(prefix)) {
      throw new TypeError(`command "${prefix}" is declared twice`);
    }
    const perm = command.perm ?? 'rw';
    if (!/^(r?w?x?|[*])$/.test(perm) || perm === '') {
      throw new TypeError(`command "${prefix}": perm is "${perm}"; it must be one of "r", "w", "rw", one of these with "x", or "*"`);
    }
    byPrefix.set(prefix, {
      handler: handlerOf(command, `command "${prefix}"`),
      args,
      declaration: {
        cmd: signature.trim().replace(/\s+/g, ' '), desc: command.desc ?? '', perm, poll: command.poll ?? false,
        ...declareSecrets(prefix, command.secretArgs, args),
        ...(command.argHelp === undefined ? {} : { arg_help: command.argHelp }),
        ...unknownProperties(command, ['desc', 'perm', 'poll', 'argHelp', 'secretArgs', 'handler']),
      },
    });
  }
  return byPrefix;
}

// A misspelled name would leave the secret in the audit log, so it fails the load.
function declareSecrets(prefix, secretArgs, args) {
  if (secretArgs === undefined) {
    return {};
  }
  if (!Array.isArray(secretArgs) || !secretArgs.every((name) => args.includes(name))) {
    throw new TypeError(`command "${prefix}": secretArgs must be an array of its arguments' names (${args.join(', ') || 'it has none'})`);
  }
  return { secret_args: secretArgs };
}

/** The arguments of a call, by their declared names. */
function argumentsOf(cmd, declared) {
  const args = {};
  for (const [name, value] of Object.entries(cmd)) {
    if (!NOT_ARGUMENTS.has(name) || declared.includes(name)) {
      args[name] = value;
    }
  }
  return args;
}

/** Turns what a handler returned into an answer of the protocol. */
function answerOf(value, format) {
  if (value === undefined || value === null) {
    return { retval: 0, stdout: '', stderr: '' };
  }
  if (typeof value === 'string' || value instanceof Uint8Array) {
    return { retval: 0, ...stdoutOf(value), stderr: '' };
  }
  if (value instanceof Findings) {
    return findingsReply(value);
  }
  if (value instanceof Table || value instanceof Tables) {
    return { retval: 0, stdout: '', stderr: '', ...tableMembers(value) };
  }
  if (isCommandResult(value)) {
    return explicitAnswer(value);
  }
  if (typeof value === 'function' || typeof value === 'symbol') {
    return fault(`the handler returned a ${typeof value}: return a string, an object, or {retval, stdout, stderr}`);
  }
  return formatted(value, format);
}

function isCommandResult(value) {
  return typeof value === 'object' && value !== null && 'retval' in value
    && Object.keys(value).every((key) => key === 'retval' || key === 'stdout' || key === 'stderr');
}

function explicitAnswer({ retval, stdout = '', stderr = '' }) {
  if (!Number.isInteger(retval) || retval > 0x7fffffff || retval < -0x80000000) {
    return fault(`the handler returned retval ${String(retval)}: it must be 0 or a negative errno value`);
  }
  if (typeof stdout !== 'string' && !(stdout instanceof Uint8Array)) {
    return fault('the handler returned a stdout that is neither a string nor a Buffer');
  }
  if (typeof stderr !== 'string') {
    return fault('the handler returned a stderr that is not a string');
  }
  return { retval, ...stdoutOf(stdout), stderr };
}

// The handler has run and may have changed something, so every format gives JSON, and none gives an error.
function formatted(value, format) {
  let text;
  try {
    // Who did not ask for json reads it himself. Indented JSON is valid YAML too.
    text = JSON.stringify(value, null, format === 'json' ? undefined : 4);
  } catch (error) {
    return fault(`the handler's result cannot be serialized as JSON: ${error.message}`);
  }
  if (text === undefined) {
    return fault('the result of the handler cannot be serialized as JSON: its toJSON returned undefined');
  }
  return { retval: 0, stdout: text, stderr: '' };
}

function stdoutOf(value) {
  if (typeof value === 'string') {
    return { stdout: value };
  }
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return isUtf8(bytes) ? { stdout: bytes.toString('utf8') } : { stdout_base64: bytes.toString('base64') };
}

/** The answer to a command whose handler has a bug. The manager logs and counts it. */
function fault(message, trace = message) {
  return { ...refusal(trace), failure: message };
}

/** The answer to a caller's mistake. */
function refusal(message) {
  return { retval: EINVAL, stdout: '', stderr: message };
}

function answerOfThrown(error) {
  return error instanceof CommandError || (error instanceof HostError && DENIALS.has(error.errno))
    ? { retval: error.errno, stdout: '', stderr: error.message }
    : fault(summary(error), traceback(error));
}

/** Refuses an answer beyond the limit: the reader is told, and the module's author too. */
function withinLimit(answer, limit) {
  const output = JSON.stringify(answer.table ?? answer.tables) ?? answer.stdout ?? answer.stdout_base64;
  const bytes = Buffer.byteLength(output) + Buffer.byteLength(answer.stderr) + Buffer.byteLength(JSON.stringify(answer.findings) ?? '');
  return bytes <= limit
    ? answer
    : fault(`the reply has ${bytes} bytes, and the limit is ${limit}: return less data`);
}

module.exports = { declareCommands, argumentsOf, answerOf, answerOfThrown, withinLimit, fault, refusal, isCommandResult };
