// The placement model; see docs/module-authors/placement.md. Sizes are in bytes, and null if they are unknown.

/** The OSDs of a PG by shard position. Null is a missing shard. */
export type ShardOsds = readonly (number | null)[];

/** Where the data is and where it may go, for one OSD map epoch. Sizes are in bytes, and null if they are unknown. */
export interface PlacementModel {
  readonly epoch: number;
  /** Whether every PG, and every OSD that is up and in, has a known size. */
  readonly isComplete: boolean;
  /** Why the statistics could not be fetched, such as a manager that does not respond. */
  readonly statisticsError: string | null;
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

export interface PlacementOsd {
  readonly id: number;
  readonly isUp: boolean;
  readonly isIn: boolean;
  readonly reweight: number;
  readonly crushWeight: number;
  readonly deviceClass: string | null;
  /** The names of the buckets above it, by type. */
  readonly location: Readonly<Record<string, string>>;
  readonly size: number | null;
  readonly used: number | null;
  /** Its usage after all pending backfill and deletion: its shards and `fixed`. */
  readonly projected: number | null;
  /** The usage that belongs to no PG, such as a DB device; null if its reports do not show that. */
  readonly fixed: number | null;
  /** The usage of PGs that have left it and await deletion; null if its reports do not show that. */
  readonly undeleted: number | null;
  /** The PGs that count against `maxPgs`: those that it holds, receives or has not deleted yet. */
  readonly pgCount: number;
  readonly undeletedPgs: number;
  /** The PG count at which it refuses further PGs, which then block I/O; null if its options are unknown. */
  readonly maxPgs: number | null;
  /** Whether the cluster marks it as drained, so that no module should move data to it. */
  readonly isDrained: boolean;
}

export interface PlacementBucket {
  readonly name: string;
  readonly type: string;
  readonly crushWeight: number;
  /** At any depth. */
  readonly osds: readonly number[];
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
  out?: Iterable<number>;
  reweights?: Record<number, number> | ReadonlyMap<number, number>;
  /** Rule names by pool name. */
  rules?: Record<string, string> | ReadonlyMap<string, string>;
  /** By PG ID, all OSDs that upmaps should give the PG. */
  mapped?: Record<string, ShardOsds> | ReadonlyMap<string, ShardOsds>;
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
  /** The monitor commands for the change's `mapped`, in its order. */
  readonly commands: readonly { prefix: string; pgid: string; id?: number[] }[];
}

/** A change that a module wants to recommend. */
export interface ProposedFix {
  /** Ceph commands, as in a shell script. */
  script?: string;
  /** Such as the ID of a check. Each kind has its own budget of simulations. */
  kind?: string;
  /** Whether it is known to move data, if only indirectly. */
  movesData?: boolean;
  /** Whether it is meant to unblock I/O. Less redundancy and unknown sizes then do not withhold it. */
  restoresIo?: boolean;
  /** By PG ID, the OSD arguments of `osd pg-upmap-items`. They apply before the script, in one step. */
  upmaps?: Readonly<Record<string, readonly number[]>> | ReadonlyMap<string, readonly number[]>;
  /** Whether a job makes the moves gradually, and keeps the OSDs below their PG limit. */
  isPaced?: boolean;
  /** Whether to simulate the recovery after each failure too, which takes longer. */
  rebuilds?: boolean;
}

/** The host's decision on one fix. */
export interface FixReview {
  /** Whether the fix may be recommended. */
  readonly isAccepted: boolean;
  /** What the fix does, or why it is withheld, in sentences; null if there is nothing to report. */
  readonly effect: string | null;
  /** What to do first if the fix is withheld; null if that is not known. */
  readonly remedy: string | null;
  /** Whether it is withheld for lack of data that is expected to arrive. */
  readonly shouldRetry: boolean;
  /** Whether it moves data, directly or indirectly. */
  readonly movesData: boolean;
  /** What it moves if it is applied alone; null if that is unknown or the fix is withheld. */
  readonly bytesMoved: number | null;
  /** The sentences of its assessment, except those on the amount of data and on `nearfull`. */
  readonly risks: readonly string[];
}

/** One step of a CRUSH rule that chooses buckets or OSDs. */
export interface RuleLevel {
  /** The bucket that the rule takes. */
  readonly root: string;
  /** The class that the rule takes; empty for all classes. */
  readonly deviceClass: string;
  /** The type that the step chooses, such as `host` or `osd`. */
  readonly type: string;
  /** The number of shards that it places. */
  readonly shards: number;
  /** How many of them it puts in one item. */
  readonly maxShards: number;
  /** The number of items that it needs below the root. */
  readonly needed: number;
  /** By name, the items that have usable OSDs, with the CRUSH weight of those. */
  readonly weights: Readonly<Record<string, number>>;
  /** The item that an attempt finds least often; null if there is none. */
  readonly rarest: string | null;
  /** The chance of that, from 0 to 1. */
  readonly rarestChance: number;
}

/** A bucket that has too few usable items for a step of a CRUSH rule. */
export interface RuleShortage {
  /** The bucket that the rule takes. */
  readonly root: string;
  /** The class that the rule takes; empty for all classes. */
  readonly deviceClass: string;
  /** The type that the step chooses, such as `host` or `osd`. */
  readonly type: string;
  /** The type and name of the bucket, such as `rack r1`. */
  readonly bucket: string;
  /** The number of items that the step needs in it. */
  readonly needed: number;
  /** The names of the items that it finds. */
  readonly usable: readonly string[];
  /** For each other item that has such OSDs, those that are out or have no weight. */
  readonly excluded: readonly (readonly number[])[];
}

/** What a CRUSH rule needs for a pool, and what it lacks. An OSD is usable if it is in and has weight. */
export interface RuleNeeds {
  /** The number of OSDs that the rule would choose in a large cluster, up to the size of the pool. */
  readonly chosen: number;
  /** The steps that choose, in their order. */
  readonly levels: readonly RuleLevel[];
  /** The first shortage; null if there are enough usable OSDs, whichever buckets CRUSH picks. */
  readonly shortage: RuleShortage | null;
  /** Whether there would be no shortage if all OSDs that are down were out. */
  readonly canRebuild: boolean;
  /** The number of attempts after which CRUSH gives up. */
  readonly tries: number;
  /** The step that sets this number; null if it is the tunable `choose_total_tries`. */
  readonly triesStep: string | null;
}

/** An empty OSD that a preview adds. */
export interface PreviewOsd {
  /** Its capacity. */
  size: number;
  /** Its weight in the CRUSH tree. */
  crushWeight: number;
  /** The names of the buckets above it, by type. Missing buckets are created. */
  location: Readonly<Record<string, string>>;
  /** Its device class. */
  deviceClass?: string | null;
  /** The usage that belongs to no PG, such as a DB device. */
  fixed?: number;
}

/** What to assess. */
export interface PreviewRequest {
  /** Ceph commands, as in a shell script. */
  script?: string;
  /** What `ceph -i` would give to the commands. */
  input?: Uint8Array;
  /** The OSDs to add before the commands run. */
  newOsds?: readonly PreviewOsd[];
  /** Whether to simulate the recovery after each failure too, which takes longer. */
  rebuilds?: boolean;
}

/** Why a change is not safe. */
export interface PreviewReason {
  /** `warning` or `unsafe`. */
  readonly severity: 'warning' | 'unsafe';
  /** Such as `inactive`. Later releases can add codes. */
  readonly code: string;
  /** A sentence. */
  readonly text: string;
  /** What to wait for or to start first; null if that is not known to help. */
  readonly remedy: string | null;
}

/** One command of a script. */
export interface PreviewStep {
  /** Its line, from 1. */
  readonly line: number;
  /** Its text. */
  readonly command: string;
  /** The status text with which Ceph would reply. */
  readonly reply: string;
  /** Whether all of its effects are known. */
  readonly isSimulated: boolean;
  /** The verdict on the state after it. */
  readonly verdict: 'safe' | 'warning' | 'unsafe';
}

/** The capacity of pools that use the same OSDs. */
export interface PreviewSpace {
  /** Their names. */
  readonly pools: readonly string[];
  /** What they store. */
  readonly stored: number | null;
  /** What they can store. */
  readonly usable: number | null;
  /** What they could store if the OSDs were evenly full. */
  readonly usableBalanced: number | null;
}

/** A failure that the cluster does not survive. */
export interface PreviewFailure {
  /** `osd`, a bucket type, or `machine` for OSDs with the same `hostname`. */
  readonly type: string;
  /** What fails. */
  readonly name: string;
  /** The number of PGs that stop serving I/O. */
  readonly stoppedPgs: number;
  /** The pools of those PGs. */
  readonly pools: readonly string[];
  /** Whether the pools are expected to survive such a failure. */
  readonly isExpected: boolean;
  /** The OSD that the recovery takes furthest above `backfillfull`; null if there is none. */
  readonly fullestOsd: number | null;
  /** Its utilization, where 1 is full. */
  readonly fullest: number | null;
}

/** The cluster without or with a change. */
export interface PreviewState {
  /** The number of PGs that serve no I/O. */
  readonly inactivePgs: number;
  /** The number of PGs that lack a shard after all backfill. */
  readonly degradedPgs: number;
  /** The fullest OSD after all backfill; null if it is unknown. */
  readonly fullestOsd: number | null;
  /** Its utilization, where 1 is full. */
  readonly fullest: number | null;
  /** The OSD with the most PGs. */
  readonly mostPgsOsd: number | null;
  /** Their number. */
  readonly mostPgs: number;
  /** By pool name, what clients can write. */
  readonly free: Readonly<Record<string, number | null>>;
  /** The capacity of each group of pools. */
  readonly space: readonly PreviewSpace[];
  /** The number of simulated failures, by type. */
  readonly failuresChecked: Readonly<Record<string, number>>;
  /** Those that the cluster does not survive. */
  readonly failures: readonly PreviewFailure[];
}

/** The assessment of a change. Sizes are in bytes. */
export interface PreviewResult {
  /** The OSD map that was used. */
  readonly epoch: number;
  /** `safe`, `warning` or `unsafe`. */
  readonly verdict: 'safe' | 'warning' | 'unsafe';
  /** Whether every command was simulated, with current statistics. */
  readonly complete: boolean;
  /** Sentences on what is already down or recovering. */
  readonly conditions: readonly string[];
  /** The unsafe ones first. */
  readonly reasons: readonly PreviewReason[];
  /** One for each command. */
  readonly steps: readonly PreviewStep[];
  /** The IDs of the added OSDs. */
  readonly newOsds: readonly number[];
  /** The number of shards that must be copied because of the change. */
  readonly shardsMoved: number;
  /** Their size; null if it is unknown. */
  readonly bytesMoved: number | null;
  /** An estimate of what still moves if upmaps keep every shard in place that may stay. */
  readonly bytesMovedIfHeld: number | null;
  /** The number of shards whose pending backfill continues. */
  readonly shardsPending: number;
  /** The number of shards whose pending backfill the change cancels. */
  readonly shardsCancelled: number;
  /** Their size; null if it is unknown. */
  readonly bytesCancelled: number | null;
  /** The number of PGs whose upmaps the monitors remove. */
  readonly droppedUpmaps: number;
  /** The cluster without the change. */
  readonly before: PreviewState;
  /** The cluster with it. */
  readonly after: PreviewState;
}
