// Places an action menu at its button, inside the window, and closes it when an action is chosen.
document.addEventListener('beforetoggle', ({ target: menu, newState }) => {
  if (newState !== 'open' || !menu.matches('.action-menu')) return;
  requestAnimationFrame(() => {
    const button = menu.previousElementSibling.getBoundingClientRect();
    const fitsBelow = button.bottom + menu.offsetHeight <= innerHeight;
    menu.style.top = `${scrollY + (fitsBelow ? button.bottom : Math.max(0, button.top - menu.offsetHeight))}px`;
    menu.style.left = `${scrollX + Math.max(8, button.right - menu.offsetWidth)}px`;
  });
}, true);
document.addEventListener('click', event => event.target.closest?.('.action-menu:popover-open')?.hidePopover());

// The Status page keeps its problems in a sheet. On any other page, a link to them leads there first.
window.clusterPortal.showProblems = () => document.getElementById('problem-sheet')?.showPopover();
document.addEventListener('click', event => {
  if (!event.target.closest?.('a[href$="#problems"]') || !document.getElementById('problem-sheet')) return;
  event.preventDefault();
  event.stopPropagation();
  window.clusterPortal.showProblems();
}, true);
addEventListener('hashchange', () => location.hash === '#problems' && window.clusterPortal.showProblems());
