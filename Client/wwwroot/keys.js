// The keyboard: g and a letter goes to a page, j and k walk through a table's links, / finds, p pauses, ? shows the keys. Never while typing.
(() => {
  let waiting = 0, walked;
  const open = id => {
    const dialog = document.getElementById(id);
    dialog?.showModal();
    dialog?.querySelector('input')?.select();
  };
  const typing = element => element?.closest?.('input, textarea, select, [contenteditable]');
  document.addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || typing(event.target)) return;
    if (event.key === '?') {
      const help = document.getElementById('help');
      if (help && !document.querySelector('dialog[open]')) { help.showModal(); event.preventDefault(); }
      return;
    }
    if (document.querySelector('dialog[open]')) return;
    const link = waiting && event.timeStamp - waiting < 1000 && document.querySelector(`nav [data-key="${CSS.escape(event.key)}"]`);
    if (link) { link.click(); event.preventDefault(); }
    waiting = !link && event.key === 'g' ? event.timeStamp : 0;
    const pressed = { '[': '[data-step="-1"]', ']': '[data-step="1"]', p: '[data-pauses]' }[event.key];
    if (pressed) document.querySelector(pressed)?.click();
    if (event.key === '/') {
      const own = document.querySelector('[data-own-search]');
      if (own) own.focus(); else open('search');
      event.preventDefault();
    }
    const by = { j: 1, k: -1 }[event.key];
    if (by && !link) {
      const rows = [...document.querySelectorAll('main tbody tr > :first-child a')];
      const place = link => link?.closest('tr').getAttribute('aria-rowindex') ?? undefined;
      // A long list is drawn anew as it scrolls, and the row with the focus with it.
      const at = document.activeElement === document.body && walked ? rows.findIndex(row => place(row) === walked) : rows.indexOf(document.activeElement);
      const next = rows[Math.max(0, Math.min(rows.length - 1, at + by))];
      next?.focus();
      // A long list draws more rows only when the end of its last one is in view, and on a phone that is far below the link.
      next?.closest('tr').scrollIntoView({ block: 'nearest' });
      walked = place(next);
    }
  });

  // The arrow keys lead from a search box through its results, and Escape leads back.
  document.addEventListener('keydown', event => {
    const stops = [...event.target.closest?.('[data-arrows]')?.querySelectorAll('input, ol a') ?? []];
    const at = stops.indexOf(event.target);
    const next = at >= 0 && stops[{ ArrowDown: at + 1, ArrowUp: at - 1, Escape: 0 }[event.key]];
    if (next && next !== event.target && !event.isComposing) { next.focus(); event.preventDefault(); }
  });

  document.addEventListener('click', async event => {
    const opener = event.target.closest?.('[data-opens]');
    if (opener) open(opener.dataset.opens);
    event.target.closest?.('#search a')?.closest('dialog').close();
    const copier = event.target.closest?.('[data-copies]');
    if (copier) {
      const text = document.getElementById(copier.dataset.copies)?.textContent ?? '';
      const selection = getSelection();
      try {
        await navigator.clipboard.writeText(text);
        document.querySelector('[data-copied]')?.removeAttribute('data-copied');
        copier.dataset.copied = 'true';
      } catch { // no clipboard without https: the text is chosen, Ctrl+C does the rest
        selection.selectAllChildren(document.getElementById(copier.dataset.copies));
      }
    }
  });

  const dropDrafts = storage => {
    try {
      for (const key of Object.keys(window[storage])) if (key.startsWith('draft:')) window[storage].removeItem(key);
    } catch { /* private window */ }
  };
  dropDrafts('localStorage'); // portals before 0.3.0 kept drafts there, with their secrets, for every user of the browser
  document.addEventListener('submit', event => { if (event.target.matches('[data-signs-out]')) dropDrafts('sessionStorage'); });

  Object.assign(window.clusterPortal, {
    answer: () => {},
    paths: input => [...input.files].map(file => file.webkitRelativePath || file.name),
    open: dialog => { if (!dialog.open) dialog.showModal(); },
    reveal: id => requestAnimationFrame(() => document.getElementById(id)?.scrollIntoView()),
    save: (name, text) => {
      const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(new Blob([text])), download: name });
      link.click();
      URL.revokeObjectURL(link.href);
    },
    close: dialog => { if (dialog.open) dialog.close(); },
    keep: (key, text) => {
      try { if (text) sessionStorage.setItem(key, text); else sessionStorage.removeItem(key); } catch { /* private window, or full */ }
    },
    kept: key => { try { return sessionStorage.getItem(key); } catch { return null; } },
  });
})();
