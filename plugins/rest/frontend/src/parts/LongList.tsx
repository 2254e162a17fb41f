import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useWidth } from '../hooks';

const MARGIN = 6; // Rows beyond each edge, so that Tab finds the next one.
const PHONE_WIDTH = 600;
const MAX_BLOCKS = 100;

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

/** Copies each column's heading to its cells, where the style sheet shows it, until the returned function is called. */
function labelCells(table: HTMLElement): () => void {
  function label() {
    const titles = [...table.querySelectorAll('[role=columnheader]')].map(({ textContent }) => textContent ?? '');
    for (const row of table.querySelectorAll('.rows > *')) {
      [...row.children].forEach((cell, index) => cell.setAttribute('data-label', titles[index]));
    }
  }
  label();
  const observer = new MutationObserver(label); // A row can replace its cells without the list being rendered.
  observer.observe(table, { childList: true, subtree: true });
  return () => observer.disconnect();
}

/** A list of any length, of which only the rows in sight are in the page. */
export function LongList<T>({ label, items, rowHeight, row, heads, follows, class: name = '' }: Props<T>) {
  const [box, width] = useWidth();
  // On a phone, each row of a short table that is too wide becomes a block.
  const [isTooWide, setTooWide] = useState(false);
  const mayWrap = heads !== undefined && items.length <= MAX_BLOCKS && width > 0 && width < PHONE_WIDTH;
  const hasBlocks = mayWrap && isTooWide;
  useLayoutEffect(() => {
    if (mayWrap && !isTooWide) {
      setTooWide(box.current!.scrollWidth > box.current!.clientWidth);
    }
  });
  useLayoutEffect(() => (hasBlocks ? labelCells(box.current!) : undefined), [hasBlocks, items]);
  const isAtEnd = useRef(true);
  const [top, setTop] = useState(0);
  const first = hasBlocks ? 0 : Math.max(0, Math.min(top, items.length - 1) - MARGIN);
  const shown = hasBlocks ? items : items.slice(first, first + Math.ceil(innerHeight / rowHeight) + 2 * MARGIN);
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
  const sizes = { height: `${items.length * rowHeight}px`, paddingTop: `${first * rowHeight}px`, '--row': `${rowHeight}px` };
  return (
    <div ref={box} class={`${hasBlocks ? 'blocks' : 'long'} ${name}`} onScroll={(event) => track(event.currentTarget)} tabIndex={0}
      role={heads ? 'table' : 'region'} aria-label={label}>
      {heads && <div class="row heads" role="row">{heads.map((head) => <span role="columnheader">{head}</span>)}</div>}
      <div class="rows" style={hasBlocks ? {} : sizes}>
        {shown.map((item, index) => row(item, first + index))}
      </div>
    </div>
  );
}
