namespace ClusterPortal.Server.Api;

/// <summary>An example of an endpoint's request body, as JSON text.</summary>
public sealed record BodyExample(string Json);

/// <summary>What Swagger UI fills in for a parameter of this endpoint. The last one of a name counts.</summary>
public sealed record ParameterExample(string Name, string Value);

/// <summary>The endpoint honours If-None-Match.</summary>
public sealed record TakesIfNoneMatch(string Description);

/// <summary>The endpoint wants If-Match.</summary>
/// <param name="OrNew">Or If-None-Match: * for what is not there yet.</param>
public sealed record WantsIfMatch(bool OrNew = false);

/// <summary>The endpoint honours an Idempotency-Key.</summary>
public sealed record TakesIdempotencyKey;

/// <summary>The endpoint is a dry run in any case.</summary>
public sealed record ChangesNothing;

/// <summary>The endpoint keeps why something is changed.</summary>
public sealed record TakesReason;

/// <summary>A successful response has an ETag.</summary>
public sealed record GivesETag;

/// <summary>The endpoint answers a stream that can be taken up again.</summary>
/// <param name="Data">What each server-sent event holds.</param>
public sealed record Streams(Type? Data = null);
