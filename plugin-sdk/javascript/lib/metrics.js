/// <reference lib="es2024.string" />
'use strict';

const FIELDS = ['type', 'help', 'labels', 'buckets', 'unit'];
const FLUSH_MS = 500;
const SERIES_PER_MESSAGE = 1000;
const BACKLOG_BYTES = 1024 * 1024;
const DEFAULT_LIMIT = 50_000;
const LONGEST_LABEL = 256;

/** @typedef {{name: string, type: string, help: string, labels: string[], buckets?: number[], unit: string | null}} MetricDeclaration */
/** @typedef {{name: string, labels: string[], value?: number, counts?: number[], sum?: number}} Series */
/** @typedef {Record<string, string | number | boolean>} Labels */
/** @typedef {{notify: (method: string, params: object) => void, backlog: number}} Sender */

/** A module's metrics. An update changes only memory, and the changed series are sent together. */
class MetricRegistry {
  /** @type {MetricDeclaration[]} */
  declarations;
  /** What the module sees as `mgr.metrics`. @type {Readonly<Record<string, Metric>>} */
  metrics;
  #host;
  #warn;
  #limit;
  #used = 0;
  #hasWarned = false;
  #isStarted = false;
  /** @type {Set<Series>} */
  #changed = new Set();
  /** @type {WeakSet<Series>} */
  #sent = new WeakSet();
  /** @type {{name: string, labels: string[]}[]} */
  #removed = [];
  /** @type {NodeJS.Timeout | null} */
  #timer = null;

  /**
   * @param {Record<string, any> | undefined} table
   * @param {{host: Sender, limit?: number, warn: (message: string) => void}} settings
   */
  constructor(table, { host, limit = DEFAULT_LIMIT, warn }) {
    this.#host = host;
    this.#limit = limit;
    this.#warn = warn;
    this.declarations = Object.entries(table ?? {}).map(([name, metric]) => declareMetric(name, metric));
    const metrics = this.declarations.map((declaration) => [declaration.name, new TYPES[declaration.type](declaration, this)]);
    this.metrics = Object.freeze(Object.fromEntries(metrics));
  }

  /** Nothing is sent before this: a run that never starts has no metrics. */
  start() {
    this.#isStarted = true;
    this.#flushLater();
  }

  /** Takes room for a new series, and returns false if there is none. @param {string} name @param {number} cost */
  reserve(name, cost) {
    if (this.#used + cost <= this.#limit) {
      this.#used += cost;
      return true;
    }
    if (!this.#hasWarned) {
      this.#hasWarned = true;
      this.#warn(`metric ${name}: new series are dropped, because the module has reached its limit of ${this.#limit}; `
        + 'use fewer label values, or raise limits.metric_series in plugin.json');
    }
    return false;
  }

  /** @param {Series} series */
  markChanged(series) {
    this.#changed.add(series);
    this.#flushLater();
  }

  /** @param {Series} series @param {number} cost */
  release(series, cost) {
    this.#used -= cost;
    this.#changed.delete(series);
    if (this.#sent.has(series)) {
      this.#removed.push({ name: series.name, labels: series.labels });
      this.#flushLater();
    }
  }

  flush() {
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
    if (!this.#isStarted || (this.#changed.size === 0 && this.#removed.length === 0)) {
      return;
    }
    const changed = [...this.#changed];
    this.#changed.clear();
    changed.forEach((series) => this.#sent.add(series));
    // Removals go first: they make room, and a removed series may have been created again.
    while (this.#removed.length > 0) {
      this.#host.notify('metrics', { series: [], removed: this.#removed.splice(0, SERIES_PER_MESSAGE) });
    }
    while (changed.length > 0) {
      this.#host.notify('metrics', { series: changed.splice(0, SERIES_PER_MESSAGE), removed: [] });
    }
  }

  #flushLater() {
    if (this.#timer === null && this.#isStarted && this.#changed.size + this.#removed.length > 0) {
      this.#timer = setTimeout(() => this.#tick(), FLUSH_MS).unref();
    }
  }

  #tick() {
    this.#timer = null;
    if (this.#host.backlog > BACKLOG_BYTES) {
      this.#flushLater();
    } else {
      this.flush();
    }
  }
}

/** The series of one metric, by their label values. */
class Metric {
  #declaration;
  #registry;
  #cost;
  /** @type {Map<string, Series>} */
  #series = new Map();

  /** @param {MetricDeclaration} declaration @param {MetricRegistry} registry */
  constructor(declaration, registry) {
    this.#declaration = declaration;
    this.#registry = registry;
    this.#cost = declaration.buckets === undefined ? 1 : declaration.buckets.length + 3; // Also +Inf, the sum and the count.
    this.name = declaration.name;
  }

  /** @param {Labels} labels */
  remove(labels = {}) {
    const key = JSON.stringify(labelValues(this.#declaration, labels));
    const series = this.#series.get(key);
    if (series !== undefined) {
      this.#series.delete(key);
      this.#registry.release(series, this.#cost);
    }
  }

  clear() {
    this.#series.forEach((series) => this.#registry.release(series, this.#cost));
    this.#series.clear();
  }

  /**
   * Changes a series, and creates it if necessary.
   * @protected
   * @param {Labels} labels @param {(series: Series) => void} change
   */
  update(labels, change) {
    const values = labelValues(this.#declaration, labels);
    const key = JSON.stringify(values);
    let series = this.#series.get(key);
    if (series === undefined) {
      if (!this.#registry.reserve(this.name, this.#cost)) {
        return;
      }
      const { buckets } = this.#declaration;
      const zero = buckets === undefined ? { value: 0 } : { counts: new Array(buckets.length + 1).fill(0), sum: 0 };
      series = { name: this.name, labels: values, ...zero };
      this.#series.set(key, series);
    }
    change(series);
    this.#registry.markChanged(series);
  }
}

class Counter extends Metric {
  /** @param {Labels | number} [first] @param {number} [second] */
  inc(first, second) {
    const { labels, value } = readUpdate(this.name, first, second, 1);
    if (value < 0) {
      throw new RangeError(`metric ${this.name}: a counter cannot be increased by ${value}; use a gauge for a value that can fall`);
    }
    this.update(labels, (series) => { series.value = finite(this.name, /** @type {number} */ (series.value) + value); });
  }
}

class Gauge extends Metric {
  /** @param {Labels | number} first @param {number} [second] */
  set(first, second) {
    const { labels, value } = readUpdate(this.name, first, second);
    this.update(labels, (series) => { series.value = value; });
  }

  /** @param {Labels | number} [first] @param {number} [second] */
  inc(first, second) {
    const { labels, value } = readUpdate(this.name, first, second, 1);
    this.update(labels, (series) => { series.value = finite(this.name, /** @type {number} */ (series.value) + value); });
  }

  /** @param {Labels | number} [first] @param {number} [second] */
  dec(first, second) {
    const { labels, value } = readUpdate(this.name, first, second, 1);
    this.inc(labels, -value);
  }
}

class Histogram extends Metric {
  #buckets;

  /** @param {MetricDeclaration} declaration @param {MetricRegistry} registry */
  constructor(declaration, registry) {
    super(declaration, registry);
    this.#buckets = /** @type {number[]} */ (declaration.buckets);
  }

  /** @param {Labels | number} first @param {number} [second] */
  observe(first, second) {
    const { labels, value } = readUpdate(this.name, first, second);
    const index = this.#buckets.findIndex((bound) => value <= bound);
    this.update(labels, (series) => {
      const histogram = /** @type {{counts: number[], sum: number}} */ (series);
      histogram.sum = finite(this.name, histogram.sum + value);
      histogram.counts[index === -1 ? this.#buckets.length : index] += 1;
    });
  }
}

/** @type {Record<string, typeof Metric>} */
const TYPES = { counter: Counter, gauge: Gauge, histogram: Histogram };

/** @param {string} name @param {Record<string, any>} metric @returns {MetricDeclaration} */
function declareMetric(name, metric) {
  const { type, help = '', labels = [], buckets, unit = null } = metric ?? {};
  if (!Object.hasOwn(TYPES, type)) {
    throw new TypeError(`metric "${name}": type must be one of ${Object.keys(TYPES).join(', ')}`);
  }
  const unknown = Object.keys(metric).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) {
    throw new TypeError(`metric "${name}" has no property "${unknown}": valid properties are ${FIELDS.join(', ')}`);
  }
  if (!Array.isArray(labels)) {
    throw new TypeError(`metric "${name}": labels must be an array of names, such as ['osd']`);
  }
  if (type === 'histogram' ? !isAscending(buckets) : buckets !== undefined) {
    throw new TypeError(`metric "${name}": a histogram, and no other type, needs buckets in ascending order, such as [0.1, 1, 10]`);
  }
  return { name, type, help, labels: [...labels], buckets: buckets && [...buckets], unit };
}

/** @param {unknown} buckets */
function isAscending(buckets) {
  return Array.isArray(buckets) && buckets.length > 0
    && buckets.every((bound, index) => Number.isFinite(bound) && (index === 0 || bound > buckets[index - 1]));
}

/**
 * Reads the arguments `(labels, value)` or `(value)`.
 * @param {string} name @param {Labels | number | undefined} first @param {number | undefined} second @param {number} [fallback]
 */
function readUpdate(name, first, second, fallback) {
  const hasLabels = typeof first === 'object' && first !== null;
  const given = hasLabels ? second : first;
  return { labels: hasLabels ? first : {}, value: finite(name, given === undefined ? fallback : given) };
}

/** @param {string} name @param {unknown} value @returns {number} */
function finite(name, value) {
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    throw new RangeError(`metric ${name}: the value must be a finite number, not ${typeof value === 'number' ? value : typeof value}`);
  }
  return value;
}

/** The values in the declared order. @param {MetricDeclaration} declaration @param {Labels} labels @returns {string[]} */
function labelValues({ name, labels: names }, labels) {
  const isComplete = names.every((label) => ['string', 'number', 'boolean'].includes(typeof labels[label]));
  if (!isComplete || Object.keys(labels).length !== names.length) {
    const expected = names.length === 0 ? 'no labels' : `a string or number for each of the labels ${names.join(', ')}`;
    throw new TypeError(`metric ${name} takes ${expected}, but was given ${JSON.stringify(labels)}`);
  }
  const values = names.map((label) => String(labels[label]).toWellFormed());
  if (values.some((value) => value.length > LONGEST_LABEL)) {
    throw new RangeError(`metric ${name}: a label's value can have at most ${LONGEST_LABEL} characters`);
  }
  return values;
}

module.exports = { MetricRegistry };
