/**
 * The scripted sessions: the guided tour and the demo on the front page.
 *
 * The tour runs one plan twice. With acks=1 it loses an acknowledged order, and with acks=all it does not. Its text
 * describes these exact histories, and `tour.test.ts` checks them.
 */
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { Command } from './plan.ts';

type TourStop = {
  /** The label of the button that plays the session from `from` to `token`. */
  readonly action: Bilingual;
  /** The command in the diagram that does the same as that button. */
  readonly cue?: Command;
  readonly from: string;
  readonly token: string;
  /** Shown on arrival. */
  readonly say: Bilingual;
};

/** The plan in stages. A stage begins with a delay, so that its command is not part of the stage before it. */
const STAGES = ['1:send::1.300', '1:cut:1.10', '1:send::1.60', '1200', '1:join:1.250'];
const after = (start: string, stages: number): string => [start, ...STAGES.slice(0, stages)].join('.');
const unsafe = (stages: number): string => after('play1.acks=1', stages);
const safe = (stages: number): string => after('play1', stages);

const SEND: Command = { do: 'send', key: null, count: 1 };
const RECONNECT = {
  action: { en: 'Reconnect broker 1', zh: '恢复 broker 1 的网络' },
  cue: { do: 'join', who: '1' },
} as const;
const WAIT = { action: { en: 'Wait for the election', zh: '等待重新选举' } } as const;

export const TOUR: readonly TourStop[] = [
  {
    action: { en: 'Start', zh: '开始' },
    from: unsafe(0),
    token: unsafe(0),
    say: {
      en: 'Broker 1 is the leader, and brokers 2 and 3 replicate its log. The producer uses acks=1. Let’s lose an order.',
      zh: 'broker 1 是 leader，broker 2 和 3 同步它的日志。生产者用的是 acks=1。我们来弄丢一个订单。',
    },
  },
  {
    action: { en: 'Send an order', zh: '发一个订单' },
    cue: SEND,
    from: unsafe(0),
    token: unsafe(1),
    say: {
      en: 'Once the whole ISR had order 1, the high watermark moved past it and the consumer paid it. Now break the network.',
      zh: 'ISR 里的副本都有了订单 1，高水位才越过它，消费者随后付了款。现在制造网络故障。',
    },
  },
  {
    action: { en: 'Disconnect broker 1', zh: '断开 broker 1' },
    cue: { do: 'cut', who: '1' },
    from: unsafe(1),
    token: unsafe(2),
    say: {
      en: 'The leader is cut off from its followers and the controller. The producer can still reach it.',
      zh: 'leader 连不上 follower 和 controller 了，但生产者还能连上它。',
    },
  },
  {
    action: { en: 'Send an order', zh: '发一个订单' },
    cue: SEND,
    from: unsafe(2),
    token: unsafe(3),
    say: {
      en: 'Order 2 is acknowledged, but only broker 1 has it. With acks=1, the leader does not wait for its followers.',
      zh: '订单 2 已经确认，却只存在于 broker 1。acks=1 时，leader 不等 follower 同步。',
    },
  },
  {
    ...WAIT,
    from: unsafe(3),
    token: unsafe(4),
    say: {
      en: 'Broker 2 is the new leader, and its log has no order 2. The producer has its acknowledgement, so it will not retry.',
      zh: 'broker 2 当选 leader，它的日志里没有订单 2。生产者已经收到确认，不会重试。',
    },
  },
  {
    ...RECONNECT,
    from: unsafe(4),
    token: unsafe(5),
    say: {
      en: 'Broker 1 truncated its log to match the new leader. The last copy is gone: an acknowledged order is lost.',
      zh: 'broker 1 按新 leader 截断了日志，最后一份副本也没了：已确认的订单丢了。',
    },
  },
  {
    action: { en: 'Repeat with acks=all', zh: '换成 acks=all 再来一次' },
    from: safe(1),
    token: safe(3),
    say: {
      en: 'The same fault at the same moment. With acks=all, the leader waits for the ISR, so order 2 is not acknowledged.',
      zh: '同样的时机，同样的故障。acks=all 时 leader 要等 ISR 同步，所以订单 2 没有被确认。',
    },
  },
  {
    ...WAIT,
    from: safe(3),
    token: safe(4),
    say: {
      en: 'The request timed out, and the producer retried with the new leader. Order 2 was acknowledged once two brokers had it.',
      zh: '请求超时，生产者向新 leader 重试。两个 broker 都写入以后，订单 2 才被确认。',
    },
  },
  {
    ...RECONNECT,
    from: safe(4),
    token: safe(5),
    say: {
      en: 'Both orders are paid once, and none is lost. It took acks=all, min.insync.replicas=2 and a producer that retries.',
      zh: '两个订单各付了一次，一个也没丢。靠的是 acks=all、min.insync.replicas=2，加上生产者重试。',
    },
  },
];

const DEMO_START = 'play1.0:send::3.400:stream:70.1';
const DEMO_FAULT = `${DEMO_START}.270:stream:0.150:kill:3.50:send::2`;

/** Orders flow, a follower dies and recovers, and then the leader does. `still` is the moment for a static picture. */
export const FRONT_DEMO = {
  from: DEMO_START,
  still: `${DEMO_FAULT}.1300:send::2.20`,
  token: `${DEMO_FAULT}.1300:send::2.300:start:3.400:kill:1.50:send::2.1600:start:1.900`,
} as const;
