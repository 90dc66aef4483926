// Writes the licences of the bundled packages beside the bundle.
import { readFileSync, writeFileSync } from 'node:fs';

const bundled = Object.entries(JSON.parse(readFileSync('package-lock.json')).packages).filter(([path, { dev }]) => path && !dev);
const texts = bundled.map(([path, { version }]) =>
  `${path.replace('node_modules/', '')} ${version}\n\n${readFileSync(path + '/LICENSE')}`);
writeFileSync('../../Client/wwwroot/lib/codemirror/LICENSE.txt', texts.join('\n'));
