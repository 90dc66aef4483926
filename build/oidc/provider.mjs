// An OpenID provider on loopback, for SingleSignOnTests. It prints its URL, reads its one client as a line of JSON, prints "ready", and
// ends with its input. The argument is a JSON file of claims by subject, read at each sign-in. Its login form takes any password.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';

console.info = console.error; // the library's notices
const server = createServer().listen(0, '127.0.0.1', () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  console.log(issuer);
  createInterface({ input: process.stdin }).on('close', () => process.exit()).once('line', client => {
    const provider = new Provider(issuer, {
      clients: [JSON.parse(client)],
      claims: { profile: ['preferred_username'], teams: ['teams'] },
      cookies: { keys: ['only for tests'] },
      findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...JSON.parse(readFileSync(process.argv[2]))[sub] }) }),
    });
    server.on('request', provider.callback());
    console.log('ready');
  });
});
