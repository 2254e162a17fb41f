/** @typedef {{type: string, change?: string, incident?: string, at: number}} IncidentEvent */

const FORMAT = 1;
const MAX_OPEN = 500; // They are stored in one key, which Ceph limits to 64 KiB.

/** The PagerDuty incidents that log entries and tests have opened. Unlike a health check, nothing in the cluster ever ends them. */
export class OpenIncidents {
  /** @type {Map<string, number>} When each was opened. */
  #open;

  /** @param {{format: number, open: Record<string, number>}} [stored] */
  constructor(stored) {
    this.#open = new Map(stored?.format === FORMAT ? Object.entries(stored.open) : []);
  }

  /** Records a trigger or a resolve that PagerDuty has accepted. @param {IncidentEvent & {incident: string}} event */
  record({ incident, change, at }) {
    if (change === 'cleared') {
      this.#open.delete(incident);
    } else {
      this.#open.set(incident, at);
    }
  }

  /** The events that resolve the incidents that are at least this old. @param {number} ageMs @param {number} now */
  expired(ageMs, now) {
    return [...this.#open].filter(([, at]) => now - at >= ageMs).map(([incident]) => resolveEvent(incident, now));
  }

  /** Forgets the oldest incidents above the limit, and returns the events that resolve them. @param {number} now */
  evict(now) {
    const oldest = [...this.#open.keys()].slice(0, Math.max(0, this.#open.size - MAX_OPEN));
    oldest.forEach((incident) => this.#open.delete(incident));
    return oldest.map((incident) => resolveEvent(incident, now));
  }

  toJSON() {
    return { format: FORMAT, open: Object.fromEntries(this.#open) };
  }
}

/** @param {string} incident @param {number} at */
export function resolveEvent(incident, at) {
  return { type: incident === 'test' ? 'test' : 'clog', change: 'cleared', level: 'info', incident, at, message: 'resolved automatically' };
}
