// Runs the suite of franz-go a second time, through the fault proxy.
import '../foreign/franz-go.interop.test.ts';

process.env.MQLAB_FOREIGN_PROXY = '1';
