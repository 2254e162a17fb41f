import { Delivery } from './delivery.mjs';
import { format, logEvent, testEvent } from './formats.mjs';
import { HealthTracker, isHealthLogEntry, MONITORS_UNREACHABLE, told } from './health.mjs';
import { OpenIncidents, resolveEvent } from './incidents.mjs';
import { isAtLeast, levelOfPriority } from './levels.mjs';
import { isTemplated, render } from './templates.mjs';

const isHealth = (event) => event.type === 'health';
const isResolve = (event) => event.incident !== undefined && event.change === 'cleared';

/** One configured webhook at work: decides which events its receiver gets, and hands them to its delivery. */
export class Receiver {
  #mgr;
  #clock;
  #post;
  #writer;
  #tracker = null;
  #checks = null;
  #told = {};
  #isOutOfSync = false;
  #incidents = new OpenIncidents();
  #stop = new AbortController();
  #running = null;

  constructor(target, { mgr, clock, post, writer }) {
    this.target = target;
    this.#mgr = mgr;
    this.#clock = clock;
    this.#post = post;
    this.#writer = writer;
    this.delivery = new Delivery({
      clock,
      send: (events, signal) => this.#send(events, signal),
      settings: () => ({
        queueLength: mgr.options.queue_length, retryForMs: mgr.options.retry_for * 1000, isOneByOne: isTemplated(this.target),
      }),
      delivered: (events) => this.#remember(events),
      expired: (events) => { this.#isOutOfSync ||= events.some(isHealth); },
      refused: (events) => events.filter(isResolve).forEach((event) => this.#recordIncident(event)),
    });
  }

  get hasReportedLostMonitors() {
    return MONITORS_UNREACHABLE in this.#told;
  }

  get #stateKey() {
    return `state/${this.target.name}`;
  }

  get #incidentsKey() {
    return `${this.#stateKey}/incidents`;
  }

  // A custom template chooses its own incident keys, so its incidents cannot be resolved from here.
  get #isPagerDuty() {
    return this.target.kind === 'pagerduty' && this.target.template === undefined;
  }

  /** From here on this instance posts. It reads what the previous instance has sent now, and not earlier. */
  start() {
    this.#told = this.#mgr.store.getJson(this.#stateKey) ?? {};
    this.#incidents = new OpenIncidents(this.#mgr.store.getJson(this.#incidentsKey));
    this.#tracker = new HealthTracker(this.target.minLevel, this.#told);
    this.#running = this.delivery.run(this.#stop.signal);
  }

  /** A manager without monitors cannot store that it has opened this incident. PagerDuty ignores a resolve for an unknown key. */
  resolveLostMonitors() {
    const isTracked = this.hasReportedLostMonitors || this.#checks?.has(MONITORS_UNREACHABLE);
    if (this.#isPagerDuty && this.target.events.includes('health') && !isTracked) {
      const now = this.#clock.now();
      const assumed = new HealthTracker('warning', { [MONITORS_UNREACHABLE]: { level: 'error', since: now } });
      this.delivery.enqueue(assumed.update(new Map(), now, 0));
    }
  }

  async stop() {
    this.#stop.abort();
    await this.#running;
  }

  /** Stops, and deletes the record of what was sent. */
  async forget() {
    await this.stop();
    await this.#writer.delete(this.#stateKey);
    await this.#writer.delete(this.#incidentsKey);
  }

  /** Checks that the receiver refused with the old settings are sent again. */
  reconfigure(target) {
    this.target = target;
    this.#isOutOfSync = true;
    this.#resync();
  }

  /** @param checks what fires now, by code. */
  healthChanged(checks) {
    this.#checks = checks;
    if (this.#tracker !== null && this.target.events.includes('health')) {
      this.delivery.enqueue(this.#tracker.update(checks, this.#clock.now(), this.#mgr.options.change_interval * 1000));
    }
  }

  logged(entry) {
    const { events, minLevel } = this.target;
    const level = levelOfPriority(entry.priority);
    const isDuplicate = events.includes('health') && isHealthLogEntry(entry);
    if (events.includes('clog') && isAtLeast(level, minLevel) && !isDuplicate) {
      this.delivery.enqueue([logEvent(entry, level, this.#clock.now())]);
    }
  }

  /** Runs every `resend_interval`. */
  tick() {
    const now = this.#clock.now();
    this.#resync();

    // Alertmanager forgets an alert that is not sent again. While something waits already, nothing is added.
    if (this.#tracker !== null && this.target.kind === 'alertmanager' && this.delivery.queued === 0) {
      this.delivery.enqueue(this.#tracker.firing().map((event) => ({ ...event, at: now })));
    }
    if (this.#isPagerDuty && !this.delivery.has(isResolve)) {
      this.delivery.enqueue(this.#incidents.expired(this.#mgr.options.resolve_log_after * 1000, now));
    }
  }

  /** Posts a test at once, past the queue. */
  async test(signal) {
    const event = testEvent(this.#clock.now());
    const response = await this.#send([event], signal);
    if (this.#isPagerDuty && response.status >= 200 && response.status < 300) {
      this.#recordIncident(event);
      this.delivery.enqueue([resolveEvent(event.incident, this.#clock.now())]);
    }
    return response;
  }

  async #send(events, signal) {
    const { fsid, options } = this.#mgr;
    const body = isTemplated(this.target) ? await render(this.target, events[0], this.#mgr)
      : format(this.target.kind, events, { fsid, now: this.#clock.now(), resendMs: options.resend_interval * 1000 });
    const response = await this.#post(this.target, body, { timeoutMs: options.timeout * 1000, signal });

    // Teams connectors report a failure, such as throttling, in the body of a 200 response.
    const failure = /Microsoft Teams endpoint returned HTTP error (\d{3})/.exec(response.body);
    return response.status === 200 && failure !== null ? { ...response, status: Number(failure[1]), message: '' } : response;
  }

  /** After health events were lost, starts again from what the receiver has really accepted. */
  #resync() {
    if (this.#isOutOfSync && this.#tracker !== null && this.#checks !== null && !this.delivery.has(isHealth)) {
      this.#isOutOfSync = false;
      this.#tracker = new HealthTracker(this.target.minLevel, this.#told);
      this.healthChanged(this.#checks);
    }
  }

  #remember(events) {
    const now = told(this.#told, events);
    if (now !== this.#told) {
      this.#told = now;
      this.#writer.save(this.#stateKey, now);
    }
    if (this.#isPagerDuty) {
      events.filter((event) => event.incident !== undefined).forEach((event) => this.#recordIncident(event));
    }
  }

  #recordIncident(event) {
    this.#incidents.record(event);
    this.delivery.enqueue(this.#incidents.evict(this.#clock.now()));
    this.#writer.save(this.#incidentsKey, this.#incidents.toJSON());
  }
}
