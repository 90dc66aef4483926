using ClusterPortal.Agent.Host.Cli;

return IpvsadmProgram.TryRun(args) ?? await AgentCommandLine.InvokeAsync(args, TimeProvider.System);
