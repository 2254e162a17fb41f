interface MetricBase {
  /** One sentence that describes the metric. */
  readonly help?: string;
  /** The names of the labels. Each update gives a value for every label. */
  readonly labels?: readonly string[];
  /** The console formats the metric's plot in this unit. */
  readonly unit?: 'bytes' | 'seconds' | 'ratio';
}

export type MetricDeclaration =
  | (MetricBase & { readonly type: 'counter' | 'gauge'; readonly buckets?: undefined })
  /** The buckets are inclusive upper bounds in ascending order. */
  | (MetricBase & { readonly type: 'histogram'; readonly buckets: readonly number[] });

export type MetricTable = Readonly<Record<string, MetricDeclaration>>;

/**
 * Label values, such as `{ osd: 3 }`. They are the first argument of an update, and are left out for a metric without labels. An
 * update throws if a label is missing or unknown, or if the value is not a finite number.
 */
export type Labels<L extends string = string> = Readonly<Record<L, string | number | boolean>>;

/** The labels come first, and only if the metric declares any. */
type WithLabels<L extends string, Rest extends unknown[]> = [L] extends [never] ? Rest : [labels: Labels<L>, ...Rest];

interface MetricSeries<L extends string> {
  /** Removes one series. Its next update starts from zero. */
  remove(...labels: WithLabels<L, []>): void;
  /** Removes all series of this metric. */
  clear(): void;
}

/** A total that only rises: `mgr.metrics.flaps_total.inc({ osd: 3 })`. */
export interface CounterMetric<L extends string = never> extends MetricSeries<L> {
  /** Adds 1, or an amount that is not negative. */
  inc(...update: WithLabels<L, [amount?: number]>): void;
}

/** A value that rises and falls: `mgr.metrics.level.set(7)`. */
export interface GaugeMetric<L extends string = never> extends MetricSeries<L> {
  set(...update: WithLabels<L, [value: number]>): void;
  inc(...update: WithLabels<L, [amount?: number]>): void;
  dec(...update: WithLabels<L, [amount?: number]>): void;
}

/** Counts observations in buckets: `mgr.metrics.wait.observe(0.2)`. */
export interface HistogramMetric<L extends string = never> extends MetricSeries<L> {
  observe(...update: WithLabels<L, [value: number]>): void;
}

type LabelNames<D> = D extends { readonly labels: readonly (infer L extends string)[] } ? L : never;

type MetricOf<D> =
  D extends { readonly type: 'counter' } ? CounterMetric<LabelNames<D>>
    : D extends { readonly type: 'gauge' } ? GaugeMetric<LabelNames<D>>
      : HistogramMetric<LabelNames<D>>;

/** `mgr.metrics` for these declarations. It is untyped in a plain `Mgr`, which accepts the manager of any module. */
export type Metrics<T extends MetricTable> = 0 extends 1 & T ? any : { readonly [K in keyof T]: MetricOf<T[K]> };

export {};
