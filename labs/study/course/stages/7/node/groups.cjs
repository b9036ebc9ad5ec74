// The generation and the committed offsets of each consumer group, kept as a log of changes.
const { appendEntry, recoverEntries } = require('./entries.cjs');
const { disk } = require('./machine.cjs');

class Groups {
  /** The last entry of a key wins, as in a compacted topic. */
  values = new Map(recoverEntries('groups').map(({ entry }) => entry));

  join({ group }) {
    const generation = (this.values.get(`generation ${group}`) ?? 0) + 1;
    this.put(`generation ${group}`, generation);
    return { generation };
  }

  commit({ group, generation, partition, offset }) {
    if (generation !== this.values.get(`generation ${group}`)) return { error: 'ILLEGAL_GENERATION' };
    this.put(`offset ${partition} ${group}`, offset);
    return {};
  }

  committed({ group, partition }) {
    return { offset: this.values.get(`offset ${partition} ${group}`) ?? -1 };
  }

  put(key, value) {
    appendEntry('groups', [key, value]);
    disk.fsync('groups');
    this.values.set(key, value);
  }
}

module.exports = { Groups };
