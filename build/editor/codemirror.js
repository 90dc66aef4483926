// The parts of CodeMirror that Client/wwwroot/editor.js uses.
export { autocompletion } from '@codemirror/autocomplete';
export { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
export { yaml } from '@codemirror/lang-yaml';
export { syntaxHighlighting } from '@codemirror/language';
export { lintGutter, setDiagnostics } from '@codemirror/lint';
export { Annotation, EditorState } from '@codemirror/state';
export { EditorView, keymap, lineNumbers } from '@codemirror/view';
export { classHighlighter } from '@lezer/highlight';
