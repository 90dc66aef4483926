using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Cli.Ipvsadm;
using ClusterPortal.Agent.Host.Resources.Attributes;

return ToolProgram.TryRun(args) ?? IpvsadmProgram.TryRun(args) ?? await AgentCommandLine.InvokeAsync(args, TimeProvider.System);
