// Runs the suite of kafka-python a second time, through the fault proxy.
import '../foreign/kafka-python.interop.test.ts';

process.env.MQLAB_FOREIGN_PROXY = '1';
