'use strict';

const { HostError } = require('../errors.js');
const { PG_FIELDS } = require('./pg-fields.js');

const PREFIX = 'pg_stats ';

/** @typedef {{pg_stats: Record<string, any>[]}} PgDocument */

/** @param {string} name */
function isPgSelection(name) {
  return name.startsWith(PREFIX);
}

/**
 * Selects fields from the `pg_stats` of a test host, as the real host does from its PG map.
 * @param {string} name
 * @param {PgDocument | undefined} document
 * @returns {PgDocument | undefined}
 */
function selectPgFields(name, document) {
  const fields = name.slice(PREFIX.length).split(' ').filter((field) => field !== '');
  if (fields.length === 0) {
    throw new HostError('EINVAL', "no field of the PG statistics was selected; name at least one, such as 'state'");
  }
  const unknown = fields.find((field) => !PG_FIELDS.includes(field));
  if (unknown !== undefined) {
    throw new HostError('EINVAL', `the PG statistics have no field '${unknown}'`);
  }
  return document && { pg_stats: document.pg_stats.map((pg) => Object.fromEntries(fields.map((field) => [field, valueOf(pg, field)]))) };
}

/** @param {Record<string, any>} pg @param {string} field */
function valueOf(pg, field) {
  const isReported = pg.state !== 'unknown' || field === 'pgid' || field === 'state';
  return isReported ? pg[field] ?? pg.stat_sum?.[field] ?? null : null;
}

module.exports = { isPgSelection, selectPgFields };
