'use strict';

/** A command's result as findings. The manager validates and renders them. */
class Findings {
  /**
   * @param {Iterable<import('../types/records.js').Finding>} items
   * @param {import('../types/records.js').FindingsOptions} options
   */
  constructor(items = [], options = {}) {
    this.items = [...items];
    this.options = options;
  }
}

/** @param {Findings} findings @returns The result of the protocol's `command`. */
function findingsReply({ items, options }) {
  const { failOn, stdout = '', sections = [], ...others } = options;
  const sent = sections.map(({ table, ...section }) => ({ ...section, table: table && { columns: table.columns, rows: table.rows } }));
  return { retval: 0, stdout, stderr: '', findings: { fail_on: failOn, ...others, items, sections: sent } };
}

module.exports = { Findings, findingsReply };
