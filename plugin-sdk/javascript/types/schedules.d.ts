/** One run of a schedule. */
export interface ScheduleRun {
  readonly name: string;
  /** When this run was due. */
  readonly due: Date;
  /** The time of the previous run, or null if there was none. */
  readonly previous: Date | null;
  /** `manual` after `ceph module schedule run`. */
  readonly trigger: 'timer' | 'manual';
  /** The run's timeout. */
  readonly deadlineMs: number | undefined;
  /** Aborted when the manager cancels the run, for example at its timeout. */
  readonly signal: AbortSignal;
}

interface Interval {
  /** At least one second, with the units ms, s, m, h, d and w: `'5m'`, `'1h30m'`. */
  every: string;
  everyOption?: undefined;
  cron?: undefined;
  timezone?: undefined;
}

interface OptionInterval<OptionName extends string> {
  /** The option that holds the interval. The value 0 disables the schedule. */
  everyOption: OptionName;
  every?: undefined;
  cron?: undefined;
  timezone?: undefined;
}

interface Cron {
  /** Minute, hour, day of the month, month and day of the week: `'0 2 * * SAT'`. */
  cron: string;
  /** An IANA name such as `Europe/Berlin`. The default is UTC. */
  timezone?: string;
  every?: undefined;
  everyOption?: undefined;
}

/** A schedule without its handler. */
export type ScheduleTiming<OptionName extends string = string> = (Interval | OptionInterval<OptionName> | Cron) & {
  desc?: string;
  /** A run that takes longer is cancelled and counts as failed. */
  timeoutSeconds?: number;
};

export type Schedule<M, OptionName extends string = string> = ScheduleTiming<OptionName> & {
  /** The run fails if this throws. The result is awaited and otherwise ignored. */
  handler(mgr: M, run: ScheduleRun): unknown;
};

export {};
