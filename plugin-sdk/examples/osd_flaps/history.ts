// Finds flaps in OSD maps. These functions have no side effects.
import type { OsdMap } from 'mgrp';

/** The history is one stored value, which must stay below the store's limit of 64 KiB. */
export const MAX_FLAPS = 3000;
export const KEEP_SECONDS = 24 * 60 * 60;

/** An OSD came back up after it was down. The time is in seconds since 1970. */
export type Flap = [osd: number, time: number];

export interface History {
  /** Flaps up to this OSD map epoch have been counted. */
  epoch: number;
  /** Oldest first. */
  flaps: Flap[];
}

export interface OsdSummary {
  osd: number;
  /** Flaps within the window. */
  recent: number;
  /** Flaps within the last 24 hours. */
  day: number;
  last: number;
}

/**
 * The OSDs that have come back since an epoch. `up_from` shows this even if the module never saw the OSD down, for example during
 * a manager failover. A new OSD has never been down, so its first start does not count.
 */
export function findReturned(map: OsdMap, epoch: number): number[] {
  return map.osds.filter((osd) => osd.up_from > epoch && osd.down_at > 0).map((osd) => osd.osd);
}

/** Drops old flaps, and those of OSDs that were removed, because a new OSD may get the same ID. */
export function prune(flaps: Flap[], map: OsdMap, now: number): Flap[] {
  const existing = new Set(map.osds.map((osd) => osd.osd));
  return flaps.filter(([osd, time]) => existing.has(osd) && time > now - KEEP_SECONDS).slice(-MAX_FLAPS);
}

/** One entry for each OSD that has flapped, the worst first. */
export function summarize(flaps: Flap[], windowStart: number): OsdSummary[] {
  const byOsd = new Map<number, OsdSummary>();
  for (const [osd, time] of flaps) {
    const { recent = 0, day = 0 } = byOsd.get(osd) ?? {};
    byOsd.set(osd, { osd, recent: recent + Number(time > windowStart), day: day + 1, last: time });
  }
  return [...byOsd.values()].sort((a, b) => b.recent - a.recent || b.day - a.day || a.osd - b.osd);
}
