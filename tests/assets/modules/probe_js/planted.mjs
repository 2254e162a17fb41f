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
    hotFunction();
  }
  if (fault === 'leak') {
    leakingFunction();
    return new Array(25_000).fill(total).length;
  }
  return blockedHandler('planted-value');
}
