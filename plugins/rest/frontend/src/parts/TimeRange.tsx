import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { useLive } from '../hooks';

const RANGES = { '5 minutes': 300, '15 minutes': 900, '1 hour': 3600, '6 hours': 21600, '24 hours': 86400 };

export const DEFAULT_RANGE = RANGES['15 minutes'];

/** The length in seconds of the time axis that all plots share. */
export const RangeContext = createContext<[number, (seconds: number) => void]>([DEFAULT_RANGE, () => {}]);

/** The samples of a history route for the selected range, that range, and the last failure. */
export function useHistory<T>(path: string, refreshSeconds = 10): [T | undefined, number, string] {
  const [range] = useContext(RangeContext);
  const [samples, problem] = useLive<T>(`${path}?seconds=${range}`, refreshSeconds);
  return [samples, range, problem];
}

export function TimeRange() {
  const [range, setRange] = useContext(RangeContext);
  return (
    <select aria-label="Time range" value={range} onChange={(event) => setRange(Number(event.currentTarget.value))}>
      {Object.entries(RANGES).map(([title, seconds]) => <option value={seconds}>Last {title}</option>)}
    </select>
  );
}
