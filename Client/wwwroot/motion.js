// Slides a VIP's chip from the place where it was last drawn, so that the eye can follow a failover.
(() => {
  const reduced = matchMedia('(prefers-reduced-motion: reduce)');
  const lastPlaces = new WeakMap(); // by picture, so that nothing slides on a page that was just opened

  function follow(picture) {
    const places = lastPlaces.get(picture) ?? new Map();
    lastPlaces.set(picture, places);
    for (const chip of picture.querySelectorAll('[data-slides]')) {
      const last = places.get(chip.dataset.slides);
      if (last?.chip.isConnected) continue;
      const origin = picture.getBoundingClientRect();
      const box = chip.getBoundingClientRect();
      const place = { chip, x: box.x - origin.x, y: box.y - origin.y };
      places.set(chip.dataset.slides, place);
      if (!last) continue;
      const translate = [`${last.x - place.x}px ${last.y - place.y}px`, '0 0'];
      chip.animate({ translate, zIndex: [2, 2] }, { duration: 600, easing: 'ease-in-out' });
    }
  }

  new MutationObserver(() => {
    const picture = document.querySelector('.path');
    if (picture && !reduced.matches) follow(picture);
  }).observe(document.body, { childList: true, subtree: true });
})();
