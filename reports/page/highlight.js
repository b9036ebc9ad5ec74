/**
 * highlight.js with the grammars that the guide needs. This file is JavaScript, because the library's declarations
 * would add the DOM's types to the whole project.
 */
import core from 'highlight.js/lib/core';
import bash from 'highlight.js/lib/languages/bash';
import diff from 'highlight.js/lib/languages/diff';
import java from 'highlight.js/lib/languages/java';
import properties from 'highlight.js/lib/languages/properties';
import typescript from 'highlight.js/lib/languages/typescript';

const highlighter = core.newInstance();
for (const [name, grammar] of Object.entries({ diff, java, properties, typescript }))
  highlighter.registerLanguage(name, grammar);
// The guide has command lines, not scripts. Mark the program and its flags, and no argument that is also a builtin.
highlighter.registerLanguage('bash', (api) => {
  const grammar = bash(api);
  const program = { scope: 'title', match: /^[a-z][\w.-]*(?= )/ };
  const flag = { scope: 'attr', match: /(?<= )--?[a-z][\w-]*/ };
  return { ...grammar, keywords: [], contains: [program, flag, ...grammar.contains] };
});

export function highlight(code, language) {
  return highlighter.getLanguage(language) && highlighter.highlight(code, { language }).value;
}
