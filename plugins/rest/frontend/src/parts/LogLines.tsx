import { useMemo } from 'preact/hooks';
import { useWidth } from '../hooks';
import { LongList } from './LongList';

// Of the monospaced font in style.css, rounded up; and the room for a scroll bar.
const CHARACTER_WIDTH = 7.9;
const SCROLL_BAR = 18;

export interface LogLine { text: string; mood: '' | 'warn' | 'bad' }

/** All rows of a LongList have one height, so a long line becomes several rows. */
function wrap(lines: LogLine[], columns: number): LogLine[] {
  const piece = new RegExp(`[^]{1,${columns - 2}}(?= |$)|[^]{1,${columns - 2}}`, 'gu');
  return lines.flatMap((line) => (line.text.length <= columns
    ? line
    : line.text.match(piece)!.map((text, index) => ({ text: index > 0 ? ` ${text}` : text, mood: line.mood }))));
}

/** A log that wraps its lines and follows new ones. */
export function LogLines({ label, lines, isTall }: { label: string; lines: LogLine[]; isTall?: boolean }) {
  const [box, width] = useWidth();
  const columns = Math.max(20, Math.floor((width - SCROLL_BAR) / CHARACTER_WIDTH));
  const rows = useMemo(() => (width > 0 ? wrap(lines, columns) : []), [lines, width]);
  return (
    <div ref={box}>
      <LongList label={label} class={isTall ? 'log tall' : 'log'} follows items={rows} rowHeight={20}
        row={({ text, mood }, index) => <div key={index} class={mood}>{text}</div>} />
    </div>
  );
}
