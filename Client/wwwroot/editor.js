// The topology editor. CodeMirror owns the text; YamlEditor.razor.cs checks it and supplies the completions.
import {
  Annotation, EditorState, EditorView, autocompletion, classHighlighter, defaultKeymap, history, historyKeymap, keymap, lineNumbers,
  lintGutter, setDiagnostics, syntaxHighlighting, yaml,
} from './lib/codemirror/codemirror.js';

const fromPortal = Annotation.define();

export function create(parent, portal, { readOnly, label, longest, firstLine }) {
  const complete = async context => {
    const word = context.matchBefore(/\w[\w-]*/);
    if (!word && !context.explicit) return null;
    const options = await portal.invokeMethodAsync('Complete', context.pos);
    return { from: word?.from ?? context.pos, options: options.map(o => ({ ...o, info: o.info ?? undefined })), validFor: /^[\w-]*$/ };
  };
  const view = new EditorView({
    parent,
    extensions: [
      yaml(), syntaxHighlighting(classHighlighter), lineNumbers(), lintGutter(), history(), EditorView.lineWrapping,
      autocompletion({ override: [complete], icons: false }),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      EditorState.readOnly.of(readOnly),
      // A longer message would end the page's connection.
      EditorState.changeFilter.of(change => change.newDoc.length <= longest || change.annotation(fromPortal) === true),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      EditorView.updateListener.of(update => {
        if (update.transactions.some(change => change.docChanged && !change.annotation(fromPortal)))
          portal.invokeMethodAsync('TypeAsync', update.state.doc.toString());
      }),
    ],
  });
  let isOpening = true;
  return {
    show(text, problems) {
      if (text != null) view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text }, annotations: fromPortal.of(true) });
      const { doc } = view.state;
      if (isOpening && firstLine > 1) {
        const { from } = doc.line(Math.min(firstLine, doc.lines));
        view.dispatch({ selection: { anchor: from }, effects: EditorView.scrollIntoView(from, { y: 'start' }) });
      }
      isOpening = false;
      view.dispatch(setDiagnostics(view.state, problems.map(({ line, severity, message }) => {
        const { to, text } = doc.line(Math.min(line, doc.lines));
        return { from: to - text.trimStart().length, to, severity, message };
      })));
    },
    destroy: () => view.destroy(),
  };
}
