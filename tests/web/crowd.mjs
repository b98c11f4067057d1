// SPDX-License-Identifier: MPL-2.0
// What /v1/nodes/use answers in a large cluster.
const kCapacity = {
  CPU: 20000,
  MemoryMB: 64000,
  DiskMB: 100000
};

function crowdNode(i) {
  const down = i % 397 === 5;
  const part = down ? 0 : (i * 37 % 101 + i * 11 % 53) / 156;
  return {
    ID: `${String(i).padStart(8, '0')}-0000-4000-8000-000000000000`,
    Name: `c${i}`,
    Datacenter: i % 5 < 3 ? 'east' : 'west',
    Status: down ? 'down' : 'ready',
    Drain: i % 211 === 7,
    SchedulingEligibility: 'eligible',
    Capacity: kCapacity,
    Allocated: {CPU: 15000 * part, MemoryMB: 64000 * part, DiskMB: 30000 * part},
  };
}
export const manyNodes = (count) => Array.from({length: count}, (_, i) => crowdNode(i));
