/** @deprecated Run `bench/internal/peers/kafka/kafka-cluster.ts`. The old deep import of that script resolves to this file. */
import '@mqlab/bench/internal/peers/kafka/kafka-cluster.ts';
