using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Agents;

/// <summary>Makes whole reports of what one connection sends in pieces. The hub calls it for one message at a time.</summary>
public sealed class ReportJoiner
{
    /// <summary>Real servers, checks or services of one director.</summary>
    private const int MostRows = 250_000;

    private readonly List<ServiceReport> _services = [];
    private readonly List<CheckReport> _checks = [];
    private bool _apart;

    /// <exception cref="HubException">The rows do not fit those sent before, or are too many: the agent connects anew.</exception>
    public void Take(ReportRows rows)
    {
        if (rows.Services is not null && _services.Sum(service => service.Destinations.Count) > MostRows)
            throw new HubException($"A table has at most {MostRows} real servers.");
        Apply(rows.Services, _services);
        Apply(rows.Checks, _checks);
        _apart = true;
    }

    /// <summary>With its services and checks, where those came before it.</summary>
    public NodeReport Join(NodeReport report)
    {
        if (!_apart)
            return report;
        _apart = false;
        return report with { Checks = [.. _checks], Table = report.Table with { Services = [.. _services] } };
    }

    private static void Apply<T>(ListPatch<T>? patch, List<T> list)
    {
        if (patch is null)
            return;
        if (patch.Count is < 0 or > MostRows)
            throw new HubException($"A list of {patch.Count} rows; at most {MostRows} are taken.");
        if (list.Count > patch.Count)
            list.RemoveRange(patch.Count, list.Count - patch.Count);
        foreach (var (position, value) in patch.Rows)
        {
            if (value is null || position < 0 || position > list.Count || position >= patch.Count)
                throw new HubException($"Row {position} is empty, or has no place in a list of {patch.Count} of which {list.Count} were sent.");
            if (position == list.Count)
                list.Add(value);
            else
                list[position] = value;
        }
    }
}
