// Faults for `module profile` to find.

/** @type {number[][]} */
const kept = [];
let total = 0;

function hotFunction() {
  for (let number = 0; number < 3_000_000; number++) {
    total ^= number;
  }
}

function leakingFunction() {
  kept.push(new Array(2500).fill(total));
}

/** @param {string} value */
function blockedHandler(value) {
  for (;;) {
    total ^= value.length;
  }
}

/** @param {string} fault */
export function planted(fault) {
  while (fault === 'spin') {
    callWithoutInlining(hotFunction);
  }
  if (fault === 'leak') {
    callWithoutInlining(leakingFunction);
    return new Array(25_000).fill(total).length;
  }
  if (fault === 'branch') {
    setInterval(() => left(200), 0);
    return total;
  }
  return blockedHandler('planted-value');
}

/** Nearly every call has another stack. @param {number} depth @returns {number} */
function left(depth) {
  if (depth === 0) {
    hotFunction();
    return 0;
  }
  return (Math.random() < 0.5 ? left(depth - 1) : right(depth - 1)) + 1;
}

/** @param {number} depth @returns {number} */
function right(depth) {
  return depth === 0 ? left(0) : (Math.random() < 0.5 ? left(depth - 1) : right(depth - 1)) + 2;
}

/** An inlined function would count for its caller. V8 does not inline a call that has had several targets. @param {() => void} wanted */
function callWithoutInlining(wanted) {
  for (const target of [Date.now, wanted]) {
    target();
  }
}
