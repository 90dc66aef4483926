using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli.Ipvsadm;

/// <summary>What <c>ipvs list</c> and <c>ipvs save</c> print.</summary>
internal static class IpvsOutput
{
    public static string Of(IIpvs ipvs, IpvsadmCommand command)
    {
        bool Has(string option) => command.Options.Contains(option, StringComparer.Ordinal);
        var names = Has("numeric") ? IpvsadmNames.Numeric : SystemNames.Names;
        if (Has("connection"))
            return IpvsadmTools.Connections(ipvs.Connections(), names, engines: Has("persistent-conn"));
        if (Has("timeout"))
            return IpvsadmTools.Timeouts(ipvs.Timeouts());
        if (Has("daemon"))
            return IpvsadmTools.Daemons(ipvs.SyncDaemons());
        var reading = ipvs.Read();
        if (!Has("nosort"))
            reading = reading with { Table = IpvsadmOrder.Sort(reading.Table) };
        if (command.Option == "save")
            return IpvsadmText.Save(reading.Table, names);
        var columns = Has("stats") ? IpvsadmColumns.Statistics
            : Has("rate") ? IpvsadmColumns.Rates
            : Has("thresholds") ? IpvsadmColumns.Thresholds
            : Has("persistent-conn") ? IpvsadmColumns.PersistentConnections
            : Has("tun-info") ? IpvsadmColumns.Tunnels
            : IpvsadmColumns.Plain;
        var format = new IpvsadmFormat(columns, Has("exact"), names);
        if (command.Key == default)
            return IpvsadmListing.Print(reading, ipvs.Info(), format);
        var only = reading.Table.Services.Where(s => s.Service.Key == command.Key).ToList();
        return only.Count > 0 ? IpvsadmListing.Print(reading with { Table = new IpvsTable(only) }, info: null, format) : throw new AgentException("There is no such service.");
    }
}
