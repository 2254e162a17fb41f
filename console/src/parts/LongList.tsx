import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

const MARGIN = 6; // Rows beyond each edge, so that Tab finds the next one.

interface Props<T> {
  label: string;
  items: T[];
  rowHeight: number;
  row: (item: T, index: number) => ComponentChildren;
  /** The heads of its columns: with them it is a table. */
  heads?: ComponentChildren[];
  class?: string;
  /** Stays at its end while items are added, unless the reader has left it. */
  follows?: boolean;
}

/** A list of any length, of which only the rows in sight are in the page. */
export function LongList<T>({ label, items, rowHeight, row, heads, follows, class: name = '' }: Props<T>) {
  const box = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  const [top, setTop] = useState(0);
  const first = Math.max(0, Math.min(top, items.length - 1) - MARGIN);
  const shown = items.slice(first, first + Math.ceil(innerHeight / rowHeight) + 2 * MARGIN);
  // Takes the element from its caller: a scroll event comes with the next frame, when the list may be gone and its ref empty.
  function track({ scrollTop, scrollHeight, clientHeight }: HTMLElement) {
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < rowHeight;
    setTop(Math.floor(scrollTop / rowHeight));
  }
  useLayoutEffect(() => {
    if (follows && isAtEnd.current) {
      box.current!.scrollTop = box.current!.scrollHeight;
      track(box.current!);
    }
  }, [items]);
  return (
    <div ref={box} class={`long ${name}`} onScroll={(event) => track(event.currentTarget)} tabIndex={0}
      role={heads ? 'table' : 'region'} aria-label={label}>
      {heads && <div class="row heads" role="row">{heads.map((head) => <span role="columnheader">{head}</span>)}</div>}
      <div class="rows" style={{ height: items.length * rowHeight, paddingTop: first * rowHeight, '--row': `${rowHeight}px` }}>
        {shown.map((item, index) => row(item, first + index))}
      </div>
    </div>
  );
}
