/** Tests the diagrams and the loads of the labs that have controls. */
import { drawPipeline } from '@mqlab/reports/charts/pipeline.ts';
import { expect, test } from 'vitest';
import { pipeline as backlog } from '../../catalog/backlog/pipeline.ts';
import { pipeline as ordering } from '../../catalog/ordering/pipeline.ts';

const workload = { keys: 5000, records: 1000, 'hot-key': 0.6 };

test.each([
  { pipeline: ordering({ ...workload, queues: 1 }, []), lanes: 1, label: 'hash(key) % 1<', fullest: '100%' },
  { pipeline: ordering({ ...workload, queues: 256 }, []), lanes: 256, label: 'hash(key) % 256', fullest: '60%' },
  {
    pipeline: backlog({ ...workload, factor: 100, partitions: 12 }, []),
    lanes: 1200,
    label: '100 × 12 = 1,200',
    fullest: '60%',
  },
])(
  'a diagram of $lanes lanes has the numbers of its workload and shows the fullest lane',
  ({ pipeline, lanes, label, fullest }) => {
    expect(pipeline.load).toHaveLength(lanes);
    expect(pipeline.load.reduce((sum, records) => sum + records)).toBe(workload.records);
    for (const svg of [drawPipeline(pipeline, 'en'), drawPipeline(pipeline, 'zh')]) {
      expect(svg).toContain(label);
      expect(svg).toContain(`>${fullest}<`);
      expect(svg.match(/<circle/g)!.length).toBeLessThanOrEqual(10);
      expect(svg).not.toMatch(/…|NaN|\b1 (queue|worker)s/);
    }
  },
);
