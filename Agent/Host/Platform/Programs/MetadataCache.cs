using System.Collections.Concurrent;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Asks each installed OCF or fence agent for its metadata once, and again when its file has changed.</summary>
internal static class MetadataCache
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(20);
    private static readonly ConcurrentDictionary<string, (DateTime Written, AgentMetadata Metadata)> Known = new(StringComparer.Ordinal);

    public static AgentDescription OfFence(string agent, CancellationToken cancellation) =>
        Of(new ProgramCall(agent) { Input = "action=metadata\n" }, cancellation);

    public static AgentDescription OfOcf(string root, string provider, string type, CancellationToken cancellation)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["OCF_ROOT"] = root,
            ["OCF_RESOURCE_PROVIDER"] = provider,
            ["OCF_RESOURCE_TYPE"] = type,
            ["HA_LOGFACILITY"] = "none",
        };
        return Of(new ProgramCall($"{root}/resource.d/{provider}/{type}", "meta-data") { Environment = environment }, cancellation);
    }

    /// <summary>A failure is not remembered: what the agent lacks may be installed later.</summary>
    private static AgentDescription Of(ProgramCall call, CancellationToken cancellation)
    {
        if (ProgramRun.Find(call.Arguments[0]) is not { } path)
            return new(Installed: false, Metadata: null);
        var written = File.GetLastWriteTimeUtc(path);
        if (Known.TryGetValue(path, out var known) && known.Written == written)
            return new(Installed: true, known.Metadata);
        var end = ProgramRun.Run(call, Longest, cancellation);
        var metadata = end.Ok ? MetadataXml.Read(end.Output) : null;
        if (metadata is not null)
            Known[path] = (written, metadata);
        return new(Installed: true, metadata);
    }
}
