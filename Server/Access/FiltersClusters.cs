using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Server.Access;

/// <summary>
/// Opens an endpoint or a dashboard call to those who have the role in only some clusters. It must then show nothing of the others:
/// see <see cref="Actor.Rights"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
[SuppressMessage("Naming", "CA1710", Justification = "mostly used as endpoint metadata")]
[SuppressMessage("Naming", "MA0057", Justification = "mostly used as endpoint metadata")]
public sealed class FiltersClusters : Attribute;
