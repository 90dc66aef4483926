using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Ipvsadm;

return IpvsadmProgram.TryRun(args) ?? await AgentCommandLine.InvokeAsync(args, TimeProvider.System);
