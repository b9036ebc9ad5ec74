// All three nodes are in every role. Epoch 1: n1 stores X at 0, and its messages are lost. Epoch 2: n2 stores Y at 0,
// and its messages are lost. Epoch 3: n1 leads on a healthy network. n2 keeps Y, as its epoch is not older than X's.
// Z is acknowledged at 1, and a fetch returns X, Z. Epoch 4: n2 leads, and returns Y at offset 0.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    matches(at, previous) {
      return this.log().epochAt(at - 1).epoch >= previous;
    }
  },
);
