'use strict';

const { readFixReview, readPlacementBucket, readPlacementOsd, readPreviewResult, readRuleNeeds } = require('./records.js');

/** @typedef {import('../types/placement.js').PlacementChange} PlacementChange */
/** @typedef {import('../types/placement.js').PlacementLimit} PlacementLimit */
/** @typedef {import('../types/placement.js').PlacementModel} PlacementModel */
/** @typedef {import('../types/placement.js').PlacementPool} PlacementPool */
/** @typedef {import('../types/records.js').PreviewRequest} PreviewRequest */
/** @typedef {import('../types/records.js').PreviewResult} PreviewResult */
/** @typedef {import('../types/placement.js').ShardOsds} ShardOsds */
/** @typedef {import('../types/placement.js').WhatIfResult} WhatIfResult */
/** @typedef {(method: string, params: object) => Promise<any>} Call */

/** See `types/placement.d.ts` for each member. */
class PlacementPg {
  #pool;

  /**
   * @param {PlacementPool} pool
   * @param {number} seed
   * @param {[number, number | null, ShardOsds, ShardOsds?, ShardOsds?, ShardOsds?, boolean?, string?, number?, boolean?, number?]} row
   * @param {string[]} states
   */
  constructor(pool, seed, row, states) {
    this.#pool = pool;
    this.id = `${pool.id}.${seed.toString(16)}`;
    this.state = states[row[0]];
    this.shardBytes = row[1];
    this.mapped = row[2];
    this.crush = row[3] ?? this.mapped;
    this.up = row[4] ?? this.mapped;
    this.acting = row[5] ?? this.mapped;
    this.isMoving = row[6] ?? false;
    this.pinned = row[7] ?? null;
    this.objectsToCopy = row[8] ?? 0;
    this.servesIo = row[9] ?? true;
    this.copies = this.shardBytes === null ? null : row[10] ?? this.mapped.length;
  }

  // A getter, so that a PG can be serialized as JSON.
  get pool() {
    return this.#pool;
  }

  /**
   * @param {number} position
   * @param {number} osd
   */
  canMove(position, osd, mapped = this.mapped) {
    const { allowed, limits, isErasure } = this.#pool;
    return this.pinned === null && typeof mapped[position] === 'number' && !mapped.includes(osd)
      && allowed[position]?.has(osd) === true
      && limits.every((limit) => allows(limit, mapped, position, osd))
      && !(isErasure && closesCycle(this.crush, mapped, position, osd));
  }

  /** @param {number} position */
  targets(position, mapped = this.mapped) {
    return [...this.#pool.allowed[position] ?? []].filter((osd) => this.canMove(position, osd, mapped));
  }
}

/** @type {(limit: PlacementLimit, mapped: ShardOsds, position: number, osd: number) => boolean} */
function allows({ first, count, maxShards, maxBuckets, bucketOf }, mapped, position, osd) {
  if (position < first || position >= first + count || bucketOf[osd] === 0) {
    return true;
  }
  const buckets = new Set();
  let sharing = 0;
  for (const other of mapped.slice(first, first + count)) {
    if (other !== null && other !== mapped[position]) {
      buckets.add(bucketOf[other]);
      sharing += bucketOf[other] === bucketOf[osd] ? 1 : 0;
    }
  }
  return sharing > 0 ? sharing < maxShards : buckets.size < maxBuckets || !buckets.has(bucketOf[Number(mapped[position])]);
}

/**
 * Upmap pairs cannot express shards that take each other's OSDs.
 * @type {(crush: ShardOsds, mapped: ShardOsds, position: number, osd: number) => boolean}
 */
function closesCycle(crush, mapped, position, osd) {
  let owner = crush.indexOf(osd);
  for (let step = 0; step < mapped.length && owner >= 0 && owner !== position; step++) {
    owner = crush.indexOf(mapped[owner]);
  }
  return owner === position && crush[position] !== osd;
}

/** @type {(data: object) => any} */
function camelCase(data) {
  const entries = Object.entries(data).map(([name, value]) => [name.replace(/_./g, (match) => match[1].toUpperCase()), value]);
  return Object.fromEntries(entries);
}

/** @type {(data: object) => object} */
function snakeCase(data) {
  const entries = Object.entries(data).map(([name, value]) => [name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`), value]);
  return Object.fromEntries(entries);
}

/** @type {(items: any[], key: string) => Map<any, any>} */
function indexBy(items, key) {
  return new Map(items.map((item) => [item[key], item]));
}

/** @param {{name: string, unsupported: string | null, takes: {count: number, allowed: number[]}[], limits: object[], needs?: any}} rule */
function readRule({ name, unsupported, takes, limits, needs }) {
  const allowed = takes.flatMap((take) => Array(take.count).fill(new Set(take.allowed)));
  return { rule: name, unsupported, allowed, limits: limits.map(camelCase), needs: needs ? readRuleNeeds(needs) : null };
}

/**
 * A replacer for JSON.stringify, which would turn a Map or a Set into an empty object.
 * @type {(key: string, value: unknown) => unknown}
 */
function writeCollection(_key, value) {
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}

/** @type {(call: Call, method: string, params: object) => Promise<any>} */
async function callBulk(call, method, params) {
  const { value } = await call(method, JSON.parse(JSON.stringify(params, writeCollection)));
  return value;
}

/** @type {(call: Call, epoch: number, change: PlacementChange) => Promise<WhatIfResult>} */
async function whatIf(call, epoch, change) {
  // Unknown members are passed on, so that the host refuses them.
  const data = await callBulk(call, 'get_what_if', { epoch, change: { ...change, out: [...change.out ?? []] } });
  return {
    moves: data.moves.map((/** @type {unknown[]} */ [pg, source, target, bytes]) => ({ pg, source, target, bytes })),
    movedBytes: data.moved_bytes,
    projected: new Map(Object.entries(data.projected).map(([osd, used]) => [Number(osd), used])),
    free: new Map(Object.entries(data.free)),
    mapped: new Map(Object.entries(data.mapped)),
    droppedUpmaps: new Map(Object.entries(data.dropped_upmaps)),
    refused: new Map(Object.entries(data.refused)),
    inactive: data.inactive,
    commands: data.commands,
  };
}

/** @type {(call: Call, request: PreviewRequest) => Promise<PreviewResult>} */
async function preview(call, { input, newOsds = [], rebuilds = false, osdUsage = false, ...rest }) {
  // Unknown members are passed on, so that the host refuses them.
  const change = { ...snakeCase(rest), input: input && Buffer.from(input).toString('base64'), new_osds: newOsds.map(snakeCase) };
  return readPreviewResult(await callBulk(call, 'get_assessment', { change, rebuilds, osd_usage: osdUsage }));
}

/** @type {(call: Call) => Promise<PlacementModel>} */
async function loadPlacementModel(call) {
  const model = await callBulk(call, 'get_placement_model', {});
  const { epoch, is_complete: isComplete, osds, buckets, pools, rules, states } = model;
  const compiled = rules.map(readRule);
  /** @type {PlacementPool[]} */
  const loaded = [];
  for (const data of pools) {
    const pool = { ...camelCase(data), ...compiled[data.rule] };
    pool.pgs = Array.from(data.pgs, (row, seed) => new PlacementPg(pool, seed, row, states));
    loaded.push(pool);
  }
  return {
    epoch,
    isComplete,
    statisticsError: model.statistics_error ?? null,
    nearfullRatio: model.nearfull_ratio,
    backfillfullRatio: model.backfillfull_ratio,
    fullRatio: model.full_ratio,
    osds: indexBy(osds.map(readPlacementOsd), 'id'),
    buckets: indexBy(buckets.map(readPlacementBucket), 'name'),
    pools: indexBy(loaded, 'name'),
    pgs: loaded.flatMap((pool) => pool.pgs),
    whatIf: (change) => whatIf(call, epoch, change),
    assess: (change, rebuilds = false) => callBulk(call, 'get_assessment', { change, rebuilds }),
    preview: (request) => preview(call, request),
    async reviewFixes(fixes, thorough = false) {
      const { reviews } = await callBulk(call, 'get_fix_reviews', { fixes: fixes.map(snakeCase), thorough });
      return reviews.map(readFixReview);
    },
  };
}

module.exports = { loadPlacementModel };
