/** CodeMirror as a component. Tab leaves the editor, so that it is no trap for the keyboard. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { EditorState, StateEffect, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

/** The classes of the page's other code. */
const STYLE = HighlightStyle.define([
  { tag: [tags.keyword, tags.bool, tags.null], class: 'hljs-keyword' },
  { tag: [tags.function(tags.propertyName), tags.function(tags.variableName), tags.typeName], class: 'hljs-title' },
  { tag: [tags.string, tags.regexp], class: 'hljs-string' },
  { tag: tags.number, class: 'hljs-number' },
  { tag: tags.comment, class: 'hljs-comment' },
]);

/** The position of the marked line, or null. */
const mark = StateEffect.define<number | null>();
const marked = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(lines, { changes, effects }) {
    const at = effects.find((effect) => effect.is(mark))?.value;
    if (at === undefined) return lines.map(changes);
    return Decoration.set(at === null ? [] : Decoration.line({ class: 'cm-marked' }).range(at));
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** A new object marks its line again. */
export interface Mark {
  readonly line: number;
  /** Also moves the cursor and the keyboard focus there. */
  readonly takesFocus?: boolean;
}

interface Props {
  readonly code: string;
  readonly label: string;
  readonly mark?: Mark;
  /** Without it, the code is read-only. */
  readonly onChange?: (code: string) => void;
  readonly onRun?: () => void;
}

export function CodeEditor(props: Props): JSX.Element {
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    const { code, label, onChange } = latest.current;
    const run = (): boolean => {
      latest.current.onRun?.();
      return true;
    };
    view.current = new EditorView({
      parent: parent.current!,
      doc: code,
      extensions: [
        ...[lineNumbers(), history(), indentOnInput(), bracketMatching(), EditorView.lineWrapping, marked],
        ...[typescriptLanguage, syntaxHighlighting(STYLE), EditorState.readOnly.of(onChange === undefined)],
        keymap.of([{ key: 'Mod-Enter', run }, ...defaultKeymap, ...historyKeymap]),
        EditorView.contentAttributes.of({ 'aria-label': label }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (docChanged) latest.current.onChange?.(state.doc.toString());
        }),
      ],
    });
    // The programs come after the parameters and the records.
    const program = code.search(/^(?: *\/\/.*\n)* {2}(async )?(bug|fix|producer|consumer)\b/m);
    const { scrollDOM: scroller } = view.current;
    view.current.requestMeasure({
      read: (own) => own.lineBlockAt(Math.max(0, program)).top,
      write: (top) => scroller.scrollTo(0, top - scroller.clientHeight / 3),
    });
    return () => view.current!.destroy();
  }, []);
  useLayoutEffect(() => {
    const { doc } = view.current!.state;
    if (doc.toString() !== props.code)
      view.current!.dispatch({ changes: { from: 0, to: doc.length, insert: props.code } });
  }, [props.code]);
  useLayoutEffect(() => {
    const editor = view.current!;
    const { line = 0, takesFocus } = props.mark ?? {};
    const from = line >= 1 && line <= editor.state.doc.lines ? editor.state.doc.line(line).from : null;
    editor.dispatch({ effects: mark.of(from) });
    if (from === null) return;
    // CodeMirror's own scrolling would also move the page, away from the step that was selected.
    const { scrollDOM: scroller } = editor;
    scroller.scrollTop = editor.lineBlockAt(from).top - scroller.clientHeight / 2;
    if (!takesFocus) return;
    editor.dispatch({ selection: { anchor: from }, effects: EditorView.scrollIntoView(from, { y: 'center' }) });
    editor.focus();
  }, [props.mark]);
  return <div class="code-editor" ref={parent} />;
}
