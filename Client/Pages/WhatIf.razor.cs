using ClusterPortal.Client.Model.Prediction;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Pages;

/// <summary>Suppose something breaks: the agents' own decisions say what would come of it. Each click asks anew; nothing is touched.</summary>
public sealed partial class WhatIf
{
    /// <summary>Of so many real servers each is found by looking.</summary>
    private const int Few = 20;

    private readonly Scenario _scenario = new();
    private (ClusterTopology? Of, List<string> Names) _servers = (null, []);
    private WhatIfAnswer? _answer;
    private PortalError? _error;
    private string _wanted = "";
    private int _asked;

    private List<string> Servers
    {
        get
        {
            if (!ReferenceEquals(Status!.Topology, _servers.Of))
                _servers = (Status.Topology, [.. Status.Topology.VirtualServices.SelectMany(s => s.RealServers.Select(r => $"{s.Name}/{ServiceRows.Remote(s, r)}"))]);
            return _servers.Names;
        }
    }

    private List<string> Found => _wanted.Length == 0 ? Servers : Servers.FindAll(IsWanted);

    private bool IsWanted(string server) => server.Contains(_wanted, StringComparison.OrdinalIgnoreCase)
        || ServerNames.AddTo(server).Contains(_wanted, StringComparison.OrdinalIgnoreCase);

    protected override async Task OnClusterAsync()
    {
        _scenario.Clear();
        _answer = null;
        await base.OnClusterAsync();
    }

    private Task ClearAsync() => Ask(_scenario.Clear);

    private Task RebootSwitchAsync(int? seconds) => Ask(() => _scenario.SwitchRebootSeconds = seconds);

    /// <summary>Answers that were overtaken by a newer question are left aside.</summary>
    private async Task Ask(Action change)
    {
        change();
        var number = ++_asked;
        var answer = _scenario.Empty ? new Answer<WhatIfAnswer>(null, null) : await Portal.WhatIf(Cluster, _scenario.Question(Draft?.Text));
        if (number != _asked)
            return;
        (_answer, _error) = (answer.Value, answer.Error);
        StateHasChanged();
    }
}
