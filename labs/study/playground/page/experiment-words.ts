/** The strings of a report's controls. The names of parameters and metrics come from the lab. */
import { wordsHook } from '@mqlab/reports/cluster-view/language-context.ts';
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';

const en = {
  more: 'More parameters',
  unset: 'not set',
  allowed: (min: string, max: string, isInteger: boolean) =>
    `Enter ${isInteger ? 'an integer' : 'a value'} from ${min} to ${max}.`,
  columns: ['Metric', 'Model', 'Simulated'],
  running: 'Running the simulation…',
  agrees: '✔ The simulation agrees with the model.',
  differs: (metrics: string) => `✘ The simulation differs from the model in ${metrics}.`,
  failed: (why: string) => `✘ The simulation failed: ${why}`,
  load: (fullest: string, total: string, even: string, empty: number, count: number) =>
    `The fullest gets ${fullest} of ${total} records. The dashed line is an even share, ${even}. Empty: ${empty} of ${count}.`,
  wholeLab: 'Run the whole lab with these values:',
  method: 'Method',
  thisPoint: 'This command prints the numbers above:',
};

const zh: typeof en = {
  more: '更多参数',
  unset: '未设置',
  allowed: (min, max, isInteger) => `请输入 ${min} 到 ${max} 之间的${isInteger ? '整数' : '值'}。`,
  columns: ['指标', '模型预测', '模拟结果'],
  running: '正在模拟…',
  agrees: '✔ 模拟结果与模型一致。',
  differs: (metrics) => `✘ 模拟结果与模型不一致：${metrics}。`,
  failed: (why) => `✘ 模拟失败：${why}`,
  load: (fullest, total, even, empty, count) =>
    `共 ${total} 条消息，最满的分到 ${fullest} 条。虚线是平均值 ${even} 条。${count} 个中有 ${empty} 个为空。`,
  wholeLab: '用这组参数运行完整实验：',
  method: '方法',
  thisPoint: '这条命令会输出上面的数字：',
};

export const useExperimentWords = wordsHook(defineWords({ en, zh }));
