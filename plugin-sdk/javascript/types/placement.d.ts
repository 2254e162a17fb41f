// The placement model; see docs/module-authors/placement.md. Sizes are in bytes, and null if they are unknown.

import type { FixReview, PlacementBucket, PlacementOsd, PreviewRequest, PreviewResult, ProposedFix, RuleNeeds } from './records.js';

/** The OSDs of a PG by shard position. Null is a missing shard. */
export type ShardOsds = readonly (number | null)[];

/** Where the data is and where it may go, for one OSD map epoch. Sizes are in bytes, and null if they are unknown. */
export interface PlacementModel {
  readonly epoch: number;
  /** Whether every PG, and every OSD that is up and in, has a known size. */
  readonly isComplete: boolean;
  /** Why the statistics could not be fetched, such as a manager that does not respond. */
  readonly statisticsError: string | null;
  /** The usage, from 0 to 1, at which an OSD causes a health warning. */
  readonly nearfullRatio: number;
  /** The usage at which an OSD refuses backfill. As in Ceph, it is at least the nearfull ratio. */
  readonly backfillfullRatio: number;
  /** The usage at which an OSD blocks writes. As in Ceph, it is at least the backfillfull ratio. */
  readonly fullRatio: number;
  readonly osds: ReadonlyMap<number, PlacementOsd>;
  readonly buckets: ReadonlyMap<string, PlacementBucket>;
  readonly pools: ReadonlyMap<string, PlacementPool>;
  readonly pgs: readonly PlacementPg[];
  /** Has the host simulate a change to this epoch. The cluster is not changed. */
  whatIf(change: PlacementChange): Promise<WhatIfResult>;
  /** Has the host judge Ceph commands on a copy of the newest OSD map. It rejects if Ceph would refuse one. `input` is base64. */
  assess(change: { script?: string; input?: string; new_osds?: object[] }, rebuilds?: boolean): Promise<Record<string, unknown>>;
  /** The typed form of `assess`. */
  preview(request: PreviewRequest): Promise<PreviewResult>;
  /** Has the host assess each fix alone, and on top of the accepted ones before it. `thorough` raises the budget. */
  reviewFixes(fixes: readonly ProposedFix[], thorough?: boolean): Promise<FixReview[]>;
}

export interface PlacementPool {
  readonly id: number;
  readonly name: string;
  readonly size: number;
  readonly minSize: number;
  /** The erasure code's k; 1 for a replicated pool. */
  readonly dataShards: number;
  readonly isErasure: boolean;
  /** What clients can write after all pending backfill until one of its OSDs is full. */
  readonly free: number | null;
  readonly rule: string;
  /** Why the rule is not understood, so that no shard can move. */
  readonly unsupported: string | null;
  /** By shard position, the OSDs that are up, in, and have weight in the rule's root and class. */
  readonly allowed: readonly ReadonlySet<number>[];
  readonly limits: readonly PlacementLimit[];
  /** What the rule needs and lacks; null if the rule does not exist. */
  readonly needs: RuleNeeds | null;
  readonly pgs: readonly PlacementPg[];
}

/** One level of a CRUSH rule: how `count` shards from position `first` may be spread over the buckets of a type. */
export interface PlacementLimit {
  readonly type: string;
  readonly first: number;
  readonly count: number;
  /** In one bucket. */
  readonly maxShards: number;
  readonly maxBuckets: number;
  /** By OSD ID, the negative ID of its bucket; 0 for none. */
  readonly bucketOf: readonly number[];
}

export interface PlacementPg {
  readonly id: string;
  readonly pool: PlacementPool;
  /** `unknown` until it is reported for the current up set. */
  readonly state: string;
  readonly shardBytes: number | null;
  /** By CRUSH and upmaps, with OSDs that are down. Shard positions refer to this list. */
  readonly mapped: ShardOsds;
  /** Without upmaps. */
  readonly crush: ShardOsds;
  readonly up: ShardOsds;
  /** As last reported, which is where the data is. */
  readonly acting: ShardOsds;
  readonly isMoving: boolean;
  /** Why no upmap pair can move this PG. */
  readonly pinned: string | null;
  /** The degraded and misplaced copies of its objects. */
  readonly objectsToCopy: number;
  /** Whether its OSDs that are up can serve I/O once it has peered. Without a report, only the map is considered. */
  readonly servesIo: boolean;
  /** The fewest copies, or different shards, that any of its objects has on OSDs that are up; null if it is unknown. */
  readonly copies: number | null;
  /** Whether the CRUSH rule allows the move. `mapped` has the PG's OSDs after the moves that are already planned. */
  canMove(position: number, osd: number, mapped?: ShardOsds): boolean;
  /** All OSDs for which `canMove` is true, in ascending order. */
  targets(position: number, mapped?: ShardOsds): number[];
}

/** Changes to simulate. They are applied in the order of these members. */
export interface PlacementChange {
  /** Commands that change the CRUSH tree, each without `osd crush`, such as `reweight osd.3 1.8`. */
  crush?: readonly string[];
  out?: Iterable<number>;
  reweights?: Record<number, number> | ReadonlyMap<number, number>;
  /** Rule names by pool name. */
  rules?: Record<string, string> | ReadonlyMap<string, string>;
  /** By PG ID, all OSDs that upmaps should give the PG. */
  mapped?: Record<string, ShardOsds> | ReadonlyMap<string, ShardOsds>;
  /** By PG ID, acting sets to judge. Their OSDs count as running and as having all data. */
  acting?: Record<string, ShardOsds> | ReadonlyMap<string, ShardOsds>;
}

export interface ShardMove {
  readonly pg: string;
  readonly source: number | null;
  /** Null if CRUSH finds no OSD for the shard. */
  readonly target: number | null;
  readonly bytes: number | null;
}

export interface WhatIfResult {
  readonly moves: readonly ShardMove[];
  readonly movedBytes: number | null;
  /** The used bytes of every OSD after all backfill. */
  readonly projected: ReadonlyMap<number, number | null>;
  /** By pool name, the pool's `free` afterwards. */
  readonly free: ReadonlyMap<string, number | null>;
  /** The new OSDs of the PGs that change. */
  readonly mapped: ReadonlyMap<string, ShardOsds>;
  /** The PGs whose upmaps the monitors would remove, with the reason. */
  readonly droppedUpmaps: ReadonlyMap<string, string>;
  /** The entries of the change's `mapped` that were left out, with the reason. */
  readonly refused: ReadonlyMap<string, string>;
  /** The PGs that could not serve I/O with the given acting sets. */
  readonly inactive: readonly string[];
  /** The monitor commands for the change's `mapped`, in its order. */
  readonly commands: readonly { prefix: string; pgid: string; id?: number[] }[];
}
