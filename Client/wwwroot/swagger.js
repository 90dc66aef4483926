// Lets a signed-in user write from Swagger UI: the portal accepts a session cookie only with this header, which no other site can set.
{
  const send = window.fetch;
  window.fetch = (resource, options) => {
    const request = new Request(resource, options);
    if (new URL(request.url).origin === location.origin) request.headers.set('X-Requested-With', 'ClusterPortal');
    return send(request);
  };
}
