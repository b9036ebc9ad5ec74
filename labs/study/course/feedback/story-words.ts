/** One step of a story: its sentence, and its arrow in the diagram. Labels use the names of the protocol. */
import { excerpt } from '../host/failure.ts';
import { type Happening, RECORD_PATTERN, recordsIn } from '../sim/timeline.ts';
import { namesText, quoted, type Words } from './finding-words.ts';

export const CLIENTS = 'clients';
export const DISK = 'disk';

interface Told extends Words {
  readonly label: string | Words;
  /** A node, `CLIENTS`, or '' for the whole cluster. */
  readonly from: string;
  readonly to?: string;
}

type Of<Kind> = Happening & { readonly kind: Kind };

/** @param hasPartitions Whether there is any partition but 0. */
export function tell(step: Happening, hasPartitions: boolean): Told {
  switch (step.kind) {
    case 'produce':
      return tellProduce(step, hasPartitions);
    case 'acknowledge':
      return tellAcknowledge(step);
    case 'call':
      return tellCall(step, hasPartitions);
    case 'message':
      return tellMessage(step);
    case 'hold':
      return tellHold(step);
    case 'role': {
      const { leader, followers, epoch } = step;
      return {
        from: leader,
        label: `leader, epoch ${epoch}`,
        en: `Epoch ${epoch}: the leader is ${leader}, followed by ${followers.join(' and ') || 'no node'}.`,
        zh: `epoch ${epoch}：leader 是 ${leader}，${followers.length === 0 ? '没有 follower' : `follower 是 ${followers.join(' 和 ')}`}。`,
      };
    }
    default:
      return 'file' in step ? { from: step.node, to: DISK, ...tellDisk(step) } : tellFault(step);
  }
}

/** Its fields are the learner's, and any of them can matter. Only the lists of records are shortened, to `<m1, m2>`. */
function bodyText(body: unknown): string {
  const text = JSON.stringify(body, (key, value) => {
    if (typeof value === 'string') return excerpt(value.replace(RECORD_PATTERN, '$1'), 40);
    const names = key !== '' && Array.isArray(value) ? recordsIn(JSON.stringify(value)) : [];
    return names.length > 0 ? `<${namesText(names)}>` : value;
  });
  return excerpt(text, 200);
}

function tellMessage({ from, node, body, lateFrom, repeats = 0 }: Of<'message'>): Told {
  const [content, label] = [bodyText(body), namesText(recordsIn(JSON.stringify(body))) || 'message'];
  const arrow = { from, to: node };
  if (lateFrom === undefined)
    return {
      ...arrow,
      label,
      en: `${node} receives from ${from}${repeats > 1 ? `, and ${repeats} more times` : ''}: ${content}`,
      zh: `${node} 收到 ${from} 发来的 ${content}${repeats > 1 ? `，之后又重复了 ${repeats} 次` : ''}`,
    };
  return {
    ...arrow,
    label: { en: `late ${label}`, zh: `${label}（迟到）` },
    en: `${node} only now receives what ${from} sent in epoch ${lateFrom}: ${content}`,
    zh: `${node} 这时才收到 ${from} 在 epoch ${lateFrom} 发出的 ${content}`,
  };
}

function tellHold({ from, node, body, stalls, arrives }: Of<'hold'>): Told {
  const fate = arrives ? { en: 'delayed', zh: '延迟' } : { en: 'lost', zh: '丢失' };
  return {
    from,
    label: { en: `MESSAGE ${fate.en.toUpperCase()}`, zh: `消息${fate.zh}` },
    en: `${stalls ? `Messages from ${from} to ${node} are ${fate.en} in this epoch, starting with` : `A message from ${from} to ${node} is ${fate.en}`}: ${bodyText(body)}`,
    zh: `${from} 发给 ${node} 的${stalls ? `消息在本 epoch 内都会${fate.zh}，从这一条开始` : `一条消息${fate.zh}了`}：${bodyText(body)}`,
  };
}

function tellProduce(
  { node, request, requests, records, isRetry, isLost }: Of<'produce'>,
  hasPartitions: boolean,
): Told {
  const { producer, sequence, partition } = request;
  const [text] = request.records as [string];
  const names = namesText(records);
  const notes = [
    ...(hasPartitions ? [`partition ${partition}`] : []),
    ...(producer === undefined ? [] : [`sequence ${sequence}`]),
    ...(text.length > 1000 ? [`${Math.round(text.length / 1000)} KB`] : /^m\d+-\w+$/.test(text) ? [] : [quoted(text)]),
  ].join(', ');
  return {
    from: CLIENTS,
    to: isLost ? undefined : node,
    label: isLost ? { en: `${names} lost`, zh: `${names} 丢失` } : `${isRetry ? 'retry' : 'produce'} ${names}`,
    en: `${producer ? `Producer ${producer}` : 'A producer'} sends ${names}${notes && ` (${notes})`} to ${node}${isRetry ? ' again' : ''}${requests ? `, in ${requests} requests` : ''}.${isLost ? ' The request is lost.' : ''}`,
    zh: `生产者${producer ? ` ${producer} ` : ''}向 ${node} ${isRetry ? '重发' : '发送'} ${names}${notes && `（${notes}）`}${requests ? `，共 ${requests} 个请求` : ''}${isLost ? '，请求丢失' : ''}。`,
  };
}

function tellAcknowledge({ node, reply, records, isLost }: Of<'acknowledge'>): Told {
  const names = namesText(records);
  const arrow = { from: node, to: CLIENTS };
  if (reply.error !== undefined) {
    const label = excerpt(reply.error);
    return {
      ...arrow,
      label,
      en: `${node} rejects ${names} with ${label}.`,
      zh: `${node} 拒绝 ${names}，错误是 ${label}。`,
    };
  }
  const label = `${names}: offset ${reply.offset}`;
  return {
    ...arrow,
    label: isLost ? { en: `${label} (lost)`, zh: `${label}（丢失）` } : label,
    en: `${node} acknowledges ${names} ${records!.length > 1 ? 'from' : 'at'} offset ${reply.offset}.${isLost ? ' The response is lost.' : ''}`,
    zh: `${node} 确认 ${names}，${records!.length > 1 ? '起始 ' : ''}offset 为 ${reply.offset}${isLost ? '，但响应丢失' : ''}。`,
  };
}

function tellCall({ node, request: { type, ...fields }, reply, records }: Of<'call'>, hasPartitions: boolean): Told {
  const listed = (values: object): string =>
    Object.entries(values)
      .filter(([name]) => hasPartitions || name !== 'partition')
      .map(
        ([name, value]) =>
          `${name} ${name === 'records' ? `[${namesText(records)}]` : typeof value === 'string' ? quoted(value) : value}`,
      )
      .join(', ');
  if (reply === undefined) {
    const asked = listed(fields);
    return {
      from: CLIENTS,
      to: node,
      label: type,
      en: `A client sends ${type} (${asked}) to ${node}.`,
      zh: `客户端向 ${node} 发送 ${type}（${asked}）。`,
    };
  }
  const result = listed(reply) || 'OK';
  const label = 'end' in reply ? `[${namesText(records)}], end ${reply.end}` : result;
  return {
    from: node,
    to: CLIENTS,
    label,
    en: `${node} replies to the ${type}: ${result}.`,
    zh: `${node} 响应 ${type}：${result}。`,
  };
}

function tellDisk(step: Extract<Happening, { file: string }>): Omit<Told, 'from'> {
  const { kind, node, file } = step;
  const label = `${kind} ${file}`;
  switch (step.kind) {
    case 'append': {
      const { bytes, isFlushed } = step;
      const names = namesText(step.records);
      if (bytes === 0)
        return { label: `create ${file}`, en: `${node} creates "${file}".`, zh: `${node} 创建 ${file}。` };
      return {
        label: `append ${names || file}${isFlushed ? ', fsync' : ''}`,
        en: `${node} appends ${bytes} bytes${names && ` (${names})`} to "${file}"${isFlushed ? ', and fsyncs it' : ''}.`,
        zh: `${node} 向 ${file} 追加 ${bytes} 字节${names && `（${names}）`}${isFlushed ? '，并执行 fsync' : ''}。`,
      };
    }
    case 'read':
      return {
        label,
        en: `${node} reads ${step.bytes} bytes of "${file}".`,
        zh: `${node} 从 ${file} 读取 ${step.bytes} 字节。`,
      };
    case 'truncate':
      return {
        label,
        en: `${node} truncates "${file}" to ${step.bytes} bytes${step.isFlushed ? ', and fsyncs it' : ''}.`,
        zh: `${node} 把 ${file} 截断到 ${step.bytes} 字节${step.isFlushed ? '，并执行 fsync' : ''}。`,
      };
    case 'rename':
      return {
        label,
        en: `${node} renames "${file}" to "${step.to}".`,
        zh: `${node} 把 ${file} 重命名为 ${step.to}。`,
      };
    case 'fsync':
      return { label, en: `${node} fsyncs "${file}".`, zh: `${node} 对 ${file} 执行 fsync。` };
    case 'delete':
      return { label, en: `${node} deletes "${file}".`, zh: `${node} 删除 ${file}。` };
  }
}

function tellFault(step: Of<'kill' | 'power' | 'replace' | 'isolate' | 'heal'>): Told {
  if (step.kind === 'heal') {
    return {
      from: '',
      label:
        step.delayed > 0
          ? { en: 'delayed messages arrive', zh: '延迟的消息送达' }
          : { en: 'network restored', zh: '网络恢复' },
      en: `The network is restored${step.delayed > 0 ? ', and the delayed messages arrive' : ''}.`,
      zh: `网络恢复${step.delayed > 0 ? '，之前滞留的消息这时才送达' : ''}。`,
    };
  }
  const from = step.node;
  switch (step.kind) {
    case 'kill':
      return { from, label: 'SIGKILL', en: `${from} is killed, and restarts.`, zh: `${from} 被强杀，随后重启。` };
    case 'power':
      return {
        from,
        label: { en: 'POWER FAILURE', zh: '断电' },
        en: `${from} loses power, and restarts.`,
        zh: `${from} 断电，随后重启。`,
      };
    case 'replace':
      return {
        from,
        label: { en: 'DISK LOST', zh: '磁盘丢失' },
        en: `${from} fails, and returns with an empty disk.`,
        zh: `${from} 的机器损坏，换上空磁盘后重启。`,
      };
    case 'isolate': {
      const { only = 'both', delayed, afterAppend } = step;
      return {
        from,
        label: delayed ? { en: 'DELAYED', zh: '网络延迟' } : { en: 'CUT OFF', zh: '网络隔离' },
        en: `From ${afterAppend ? 'its next append' : 'now'} on, messages ${{ in: 'to', out: 'from', both: 'to and from' }[only]} ${from} are ${delayed ? 'delayed' : 'lost'}.`,
        zh: `从${afterAppend ? '下一次追加' : '现在'}起，${{ in: `其他节点发给 ${from} `, out: `${from} 发给其他节点`, both: `${from} 与其他节点之间` }[only]}的消息都会${delayed ? '延迟' : '丢失'}。`,
      };
    }
  }
}
