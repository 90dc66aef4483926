// Copies the icons of icons.txt and the font into the dashboard, with their licences, so that the portal needs no internet access.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const lib = '../../Client/wwwroot/lib';
const lucide = 'node_modules/lucide-static';
const inter = 'node_modules/@fontsource-variable/inter';

function iconRule(name) {
  const svg = readFileSync(`${lucide}/icons/${name}.svg`, 'utf8')
    .replace(/<!--.*?-->|class=".*?"/g, '')
    .replace(/\s+/g, ' ')
    .replaceAll('"', "'")
    .trim();
  return `.icon-${name} { mask-image: url("data:image/svg+xml,${svg}"); }\n`;
}

const names = readFileSync('icons.txt', 'utf8').trim().split('\n');
mkdirSync(`${lib}/lucide`, { recursive: true });
writeFileSync(`${lib}/lucide/icons.css`, names.map(iconRule).join(''));
copyFileSync(`${lucide}/LICENSE`, `${lib}/lucide/LICENSE.txt`);

mkdirSync(`${lib}/inter`, { recursive: true });
copyFileSync(`${inter}/files/inter-latin-wght-normal.woff2`, `${lib}/inter/inter-latin.woff2`);
copyFileSync(`${inter}/LICENSE`, `${lib}/inter/LICENSE.txt`);
