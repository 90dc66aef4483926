using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>The user's own programs. The monitor answers 0 for running and, as in the LSB and OCF, 3 or 7 for not running.</summary>
internal static class Command
{
    public static IResourceKind Of(CommandResource resource) => new ProgramKind(
        task => task.Verb switch
        {
            "start" => new ProgramCall(resource.Start),
            "stop" => new ProgramCall(resource.Stop),
            _ => resource.Monitor.Count == 0 ? null : new ProgramCall(resource.Monitor),
        },
        Read);

    public static ResourceWord Read(ProgramEnd end) => end.ExitCode switch
    {
        0 => ResourceWord.Running($"{0}"),
        3 or 7 => ResourceWord.Stopped($"{end.ExitCode} ({(Sentence)$"not running"})"),
        _ => new ResourceWord(ResourceCondition.Unwell,
            Sentence.Verbatim($"{end.ExitCode}{(end.Said.Length > 0 ? ": " + end.Said : "")}")),
    };
}
