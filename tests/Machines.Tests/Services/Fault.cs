namespace ClusterPortal.Machines.Tests.Services;

internal enum Fault
{
    Standby,
    CleanPowerOff,
    PowerCut,
    HungAgent,
    Partition,
}
