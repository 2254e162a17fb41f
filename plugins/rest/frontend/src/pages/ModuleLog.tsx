import { useRef, useState } from 'preact/hooks';
import { get } from '../api';
import { useRepeat } from '../hooks';
import { LogLines, type LogLine } from '../parts/LogLines';

const KEPT_LINES = 20_000;

/** Positions count lines from the start, which differs for each manager. */
interface Positions { start: number; next: number }

/** The further lines of an entry, such as a traceback, have the colour of its first. */
function linesOf(entry: string): LogLine[] {
  const mood = /^\S+ (error|critical)/.test(entry) ? 'bad' : /^\S+ warning/.test(entry) ? 'warn' : '';
  return entry.split('\n').map((text) => ({ text, mood }));
}

/** The log that the active manager keeps. After a failover, it replaces that of the previous one. */
export function ModuleLog({ module }: { module: string }) {
  const [lines, setLines] = useState<LogLine[]>([]);
  const seen = useRef<Positions>({ start: 0, next: 0 });
  useRepeat(module, async () => {
    const news = await get<Positions & { lines: string[] }>(`module/${module}/log?after=${seen.current.next}`);
    const isSameLog = news.start === seen.current.start;
    const missed = isSameLog ? news.next - seen.current.next - news.lines.length : 0;
    const added = [...(missed > 0 ? [`… ${missed} lines are not shown`] : []), ...news.lines].flatMap(linesOf);
    seen.current = news;
    if (!isSameLog) {
      setLines(added);
    } else if (added.length > 0) {
      // Cut seldom: each cut moves the text under a reader who has scrolled back.
      setLines((known) => known.slice(known.length > 2 * KEPT_LINES ? -KEPT_LINES : 0).concat(added));
    }
  }, 0.5);
  return <LogLines label="Log" lines={lines} />;
}
