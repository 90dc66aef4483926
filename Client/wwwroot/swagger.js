// Adapts Swagger UI to the portal: its session cookie, curl lines that name a token, and less work for each click.
{
  const PLACEHOLDER = 'Bearer YOUR_TOKEN';

  // curl has no session, so its line shows where the token goes. The placeholder is never sent.
  const showToken = request => {
    request.headers.Authorization ??= PLACEHOLDER;
    return request;
  };

  // The portal accepts a session cookie for a write only with X-Requested-With, which no other site can set.
  const send = window.fetch;
  window.fetch = (resource, options) => {
    const request = new Request(resource, options);
    if (request.headers.get('Authorization') === PLACEHOLDER) request.headers.delete('Authorization');
    if (new URL(request.url).origin === location.origin) request.headers.set('X-Requested-With', 'ClusterPortal');
    return send(request);
  };

  // Swagger UI's own resolver copies a schema for each use, and converts all open operations again. This one resolves each schema once.
  const resolveShared = (resolveAll, system) => {
    const { Map: Fields, List, OrderedMap } = system.Im;
    const schemas = new Map();
    const at = path => system.specSelectors.specJson().getIn(path);

    const follow = reference => {
      const address = reference.get('$ref');
      if (!schemas.has(address)) {
        schemas.set(address, reference); // where a schema contains itself, the reference stays
        schemas.set(address, resolve(at(address.split('/').slice(1))).set('$$ref', address));
      }
      return schemas.get(address);
    };

    const inherit = (base, own, name) => ['properties', 'required'].includes(name) ? base.concat(own) : own;

    const resolve = value => {
      if (List.isList(value)) return value.map(resolve);
      if (!Fields.isMap(value)) return value;
      if (value.has('$ref')) return follow(value);
      const own = value.map(resolve);
      return own.has('allOf') ? OrderedMap().mergeWith(inherit, ...own.get('allOf'), own.delete('allOf')) : own;
    };

    return path => path[0] === 'paths' ? system.specActions.updateResolvedSubtree(path, resolve(at(path))) : resolveAll(path);
  };

  // Each click draws every open operation again. Its callbacks are new each time, but do the same.
  const drawnOnChange = (Original, { React, Im }) => {
    const isSame = (before, now) => Object.keys(now).every(name => typeof now[name] === 'function' || Im.is(before[name], now[name]));
    const Kept = React.memo(Original, isSame);
    return props => React.createElement(Kept, props);
  };

  // A response reads its media type from the store. As a property, a new choice counts as a change.
  const responseDrawnOnChange = (Original, system) => {
    const draw = drawnOnChange(Original, system);
    return props => draw({ ...props, chosenType: system.oas3Selectors.responseCodeContentType(props.path, props.method, props.code) });
  };

  const plugin = () => ({
    statePlugins: { spec: { wrapActions: { requestResolvedSubtree: resolveShared } } },
    wrapComponents: { response: responseDrawnOnChange, Markdown: drawnOnChange },
  });

  // Swashbuckle would evaluate plugins and interceptors from strings, which the content security policy forbids.
  document.addEventListener('DOMContentLoaded', () => {
    const start = window.SwaggerUIBundle;
    window.SwaggerUIBundle = Object.assign(config => start({ ...config, plugins: [plugin], requestInterceptor: showToken }), start);
  });
}
