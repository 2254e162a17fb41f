'use strict';

// The arguments and tables that the manager refuses. protocol/refusal-cases.json keeps the two in agreement.
const { HostError } = require('../errors.js');

/** @param {string} method @param {Record<string, any>} params */
function checkCall(method, params) {
  if (method === 'set_store') {
    checkLength('a key', params.key, 512);
  } else if (method === 'set_health_checks') {
    for (const [code, check] of Object.entries(params.checks)) {
      checkLength('a health check code', code, 128);
      checkChoice(`${code}: severity`, check.severity ?? 'warning', ['warning', 'error']);
    }
  } else if (method === 'cluster_log') {
    checkChoice('level', params.level ?? 'info', ['debug', 'info', 'sec', 'warning', 'error']);
    checkLength('a channel name', params.channel ?? 'cluster', 128);
  } else if (method === 'set_uri' && params.uri?.length > 4096) {
    throw new HostError('E2BIG', 'a URI may have at most 4096 characters');
  } else if (method === 'set_uri' && typeof params.name === 'string' && !/^[a-z][a-z0-9_]{0,62}$/.test(params.name)) {
    throw new HostError('EINVAL', 'a service name must be lowercase letters, digits and _');
  }
}

/** The reply of a command, or the error that replaces it. @param {{table?: {columns: {key: string}[], rows: unknown[]}}} reply */
function checkedReply(reply) {
  if (reply.table === undefined) {
    return reply;
  }
  const keys = reply.table.columns.map((column) => column.key);
  const hasValidKeys = new Set(keys).size === keys.length && keys.every((key) => key.length >= 1 && key.length <= 64);
  if (hasValidKeys && keys.length >= 1 && keys.length <= 64 && keys.length * reply.table.rows.length <= 500_000) {
    return reply;
  }
  const stderr = 'a table must have 1 to 64 columns with distinct keys of 1 to 64 characters, and at most 500000 cells';
  return { retval: -22, stdout: '', stderr };
}

/** @param {string} what @param {string} text @param {number} limit */
function checkLength(what, text, limit) {
  if (text.length < 1 || text.length > limit) {
    throw new HostError('EINVAL', `${what} must have 1 to ${limit} characters`);
  }
}

/** @param {string} what @param {string} value @param {string[]} choices */
function checkChoice(what, value, choices) {
  if (!choices.includes(value)) {
    throw new HostError('EINVAL', `${what} '${value}' is not one of ${choices.join(', ')}`);
  }
}

module.exports = { checkCall, checkedReply };
