import { expect, test } from 'vitest';
import { keyOf } from '../language/label.ts';
import { translationsOf } from '../study/lesson-file.ts';
import { editableLabs, editorSectionsHtml, sentencesIn } from './editor-html.ts';

test.each([...editableLabs()])('each message of a check or a parameter of %s has a Chinese label', (lab, source) => {
  const keys = translationsOf(lab, 'zh').map(([text]) => keyOf(text));
  expect(sentencesIn(source).filter((sentence) => !keys.some((key) => sentence.test(key)))).toEqual([]);
});

test('both modes of the editor get the labels of the lab file, and no others', () => {
  const html = editorSectionsHtml('zh', new Map(), true);
  for (const mode of ['run', 'practice']) {
    const [labels] = new RegExp(`data-mode="${mode}" data-lab="delay" data-labels="[^"]*"`).exec(html)!;
    expect(labels).toContain('r# was canceled # ms early.');
    expect(labels).not.toContain('Delay levels');
  }
});
