using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli.Ipvsadm;

/// <summary>Carries out one parsed command, in either syntax.</summary>
internal static class IpvsActions
{
    /// <exception cref="KernelException">The kernel refuses.</exception>
    /// <exception cref="Errors.AgentException">The service to list does not exist.</exception>
    public static void CarryOut(IIpvs ipvs, IpvsadmCommand command, TextWriter output)
    {
        switch (command.Verb)
        {
            case IpvsadmVerb.AddService: Apply(ipvs, new AddService(command.Service!)); break;
            case IpvsadmVerb.EditService: Apply(ipvs, new EditService(command.Service!)); break;
            case IpvsadmVerb.DeleteService: Apply(ipvs, new DeleteService(command.Key)); break;
            case IpvsadmVerb.AddServer: Apply(ipvs, new AddDestination(command.Key, command.Destination!)); break;
            case IpvsadmVerb.EditServer: Apply(ipvs, new EditDestination(command.Key, command.Destination!)); break;
            case IpvsadmVerb.DeleteServer: Apply(ipvs, new DeleteDestination(command.Key, command.Destination!.Key)); break;
            case IpvsadmVerb.StartDaemon: ipvs.Start(command.Daemon!); break;
            case IpvsadmVerb.StopDaemon: ipvs.Stop(command.Daemon!.State); break;
            case IpvsadmVerb.SetTimeouts: ipvs.SetTimeouts(command.Timeouts!); break;
            case IpvsadmVerb.Zero: ipvs.Zero(command.Key == default ? null : command.Key); break;
            case IpvsadmVerb.Clear: ipvs.Flush(); break;
            default: output.Write(IpvsOutput.Of(ipvs, command)); break;
        }
    }

    private static void Apply(IIpvs ipvs, IpvsOperation operation)
    {
        if (ipvs.Apply([operation]) is [var refusal, ..])
            throw refusal.Reason;
    }
}
