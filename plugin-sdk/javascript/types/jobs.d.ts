/** A job as the manager has stored it. */
export interface Job<State = any> {
  readonly name: string;
  /** Distinguishes jobs with the same name. It can be empty. */
  readonly key: string;
  readonly title: string;
  readonly status: 'running' | 'blocked' | 'failing' | 'paused' | 'cancelling' | 'done' | 'failed' | 'cancelled';
  readonly finished: boolean;
  /** From the start, or from the last step that returned one. A change is stored only if the step returns it. */
  readonly state: State;
  readonly progress: number | null;
  /** The manager's estimate from the progress so far. */
  readonly remainingSeconds: number | null;
  readonly message: string;
  /** Why the job or its last step has failed. Otherwise it is empty. */
  readonly error: string;
  /** What keeps the next step from starting, such as `OSD statistics`. */
  readonly waitingFor: string | null;
}

/** The job that a step or a clean-up gets. */
export interface RunningJob<State = any> extends Job<State> {
  /** Aborted when an operator cancels the job during the step. The step can then return or throw, and the clean-up follows. */
  readonly cancelSignal: AbortSignal;
  /** Shows how far the step is, from 0 to 1. It neither waits nor writes to the store. An omitted value keeps the previous one. */
  reportProgress(progress?: number, message?: string): void;
}

/** What a step returns. An omitted state or progress keeps the previous one. */
export class JobStep {
  private constructor();
  private readonly result: string;
  /** The job continues after `afterSeconds`: 10 by default, and at least 1. `progress` is from 0 to 1. */
  static next(options?: { state?: unknown; progress?: number; message?: string; afterSeconds?: number }): JobStep;
  /** The job needs an operator. The manager raises a health check and keeps calling the step. */
  static blocked(message: string, options?: { state?: unknown; afterSeconds?: number }): JobStep;
  static done(message?: string, options?: { state?: unknown }): JobStep;
  /** The job cannot succeed. It is not retried, and its clean-up runs only if an operator cancels it. */
  static failed(reason: string, options?: { state?: unknown }): JobStep;
}

/** In a class, `MethodName` is `string`. */
export interface JobDefinition<M, MethodName = never> {
  desc?: string;
  /** How many jobs of this name can be in a step at once, up to 32. Those without it take turns with each other. */
  concurrency?: number;
  /** An interrupted step is repeated. The signal is aborted at its timeout, or when it holds up a reload. */
  step: MethodName | ((mgr: M, job: RunningJob, signal: AbortSignal) => JobStep | Promise<JobStep>);
  /** Called when an operator cancels the job, and again if it throws. */
  cleanup?: MethodName | ((mgr: M, job: RunningJob, signal: AbortSignal) => unknown);
}

export interface Jobs {
  /** Resolves when the job is stored. Throws a `CommandError` with EBUSY if one with this name and key has not finished. */
  start(name: string, options?: { key?: string; title?: string; state?: unknown }): Promise<void>;
  /** The module's jobs, oldest first, including the recently finished ones. */
  list(): Promise<Job[]>;
  /** One of the module's jobs with its latest progress, or null. It is cheap enough to poll. */
  get(name: string, key?: string): Promise<Job | null>;
}
