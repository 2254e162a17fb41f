// Thresholds, with the cluster's ratios filled in.
import { createContext } from 'preact';
import type { Threshold } from './pageModel';

/** The usage at which Ceph reports an OSD. A ratio is absent until it has been read, and null if the cluster has none. */
export interface FullRatios { nearfull?: number | null; full?: number | null }

export const RatiosContext = createContext<FullRatios>({});

export interface Limit {
  level: Threshold['level'];
  value: number;
  /** The name of the ratio, or else the level. */
  name: string;
}

export const LEVEL_MOODS = { warning: 'warn', critical: 'bad' };

export const valueOf = ({ from }: Threshold, ratios: FullRatios): number | undefined => (
  typeof from === 'number' ? from : ratios[from] ?? undefined);

/** The limits of a column, in ascending order. Those with an unknown ratio are left out. */
export function limitsOf(key: string, thresholds: Threshold[], ratios: FullRatios): Limit[] {
  const limits = thresholds.filter(({ columns }) => columns.includes(key)).flatMap((threshold) => {
    const { level, from } = threshold;
    const value = valueOf(threshold, ratios);
    return value === undefined ? [] : { level, value, name: typeof from === 'number' ? level : from };
  });
  return limits.sort((one, other) => one.value - other.value);
}

/** The most severe limit that a value has reached. */
export function reachedBy(value: unknown, limits: Limit[] = []): Limit | undefined {
  const reached = limits.filter((limit) => typeof value === 'number' && value >= limit.value);
  return reached.findLast(({ level }) => level === 'critical') ?? reached.at(-1);
}
