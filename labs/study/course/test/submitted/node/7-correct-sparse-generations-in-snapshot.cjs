// Generations come from one counter for all groups, start at 0 and leap. Every change replaces the whole group file.
const { Broker, disk, run } = require('./base-push.cjs');

run(
  class extends Broker {
    nextGeneration() {
      return Math.max(-1000, ...this.generations.values()) + 1000;
    }
    store(entry) {
      const { frame, replace } = require('./base-log.cjs');
      replace('groups', Buffer.concat([disk.read('groups'), frame(entry)]));
      this.apply(entry);
    }
  },
);
