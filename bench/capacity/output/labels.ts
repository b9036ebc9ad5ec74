/** The fixed labels and headings of a plan. Its sentences are in the modules that decide what they say. */
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';

const en = {
  facts: {
    ...{ order: 'Order', tooSmall: 'Too small', safer: 'Safer', broker: 'Broker', load: 'Load', assumes: 'Assumes' },
    ...{ zoneLoss: 'Zone loss', measured: 'Measured', cost: 'Cost', yearly: 'Cost per year', cheaper: 'Cheaper' },
    ...{ smaller: 'Smaller', headroom: 'Headroom', growth: 'Growth', cpu: 'CPU use', storage: 'Storage' },
    ...{ partitions: 'Partitions', memory: 'Memory', crossZone: 'Cross-zone', rebuild: 'Rebuild', drain: 'Drain' },
    ...{ controllers: 'Controllers', compare: 'Compare' },
  },
  columns: ['Constraint', 'Per broker', 'Capacity', 'Used', 'Limit', 'Brokers needed'],
  fullest: 'Fullest broker',
  bottleneck: '<- bottleneck',
  notMet: '<- not met',
  alternatives: 'The cheapest instance types, and designs that cost less:',
};

const zh: typeof en = {
  facts: {
    ...{ order: '采购', tooSmall: '当前配置', safer: '更稳妥', broker: '机型', load: '负载', assumes: '前提' },
    ...{ zoneLoss: '可用区故障', measured: '实测', cost: '费用', yearly: '每年费用', cheaper: '更省钱' },
    ...{ smaller: '更少机器', headroom: '余量', growth: '增长', cpu: 'CPU 使用率', storage: '存储' },
    ...{ partitions: '分区数', memory: '内存', crossZone: '跨可用区', rebuild: '重建', drain: '消化积压' },
    ...{ controllers: 'controller', compare: '对比' },
  },
  columns: ['约束', '单台用量', '容量', '使用率', '上限', '所需台数'],
  fullest: '单台最高',
  bottleneck: '<- 瓶颈',
  notMet: '<- 不满足',
  alternatives: '最便宜的机型，以及更省钱的方案：',
};

export const labelsOf = defineWords({ en, zh });
export type FactName = keyof typeof en.facts;
