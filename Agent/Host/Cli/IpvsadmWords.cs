namespace ClusterPortal.Agent.Host.Cli;

/// <summary>
/// Reads a command line option by option, as popt(3) does for ipvsadm. Unlike the importer's reader it forgives nothing.
/// </summary>
internal sealed class IpvsadmWords(IReadOnlyList<string> words)
{
    /// <summary>Long name, short name, and "=" for a required value or "?" for an optional one.</summary>
    private static readonly (string Name, char Short, char Value)[] Known = [.. """
        add-service,A edit-service,E delete-service,D clear,C list,L list,l zero,Z add-server,a edit-server,e delete-server,d set help,h
        version,v restore,R save,S start-daemon,,= stop-daemon,,= tcp-service,t,= udp-service,u,= sctp-service,,= fwmark-service,f,=
        scheduler,s,= persistent,p,? netmask,M,= real-server,r,= masquerading,m ipip,i gatewaying,g weight,w,= u-threshold,x,=
        l-threshold,y,= numeric,n connection,c mcast-interface,,= syncid,,= timeout daemon stats rate thresholds persistent-conn nosort
        sort exact,X ipv6,6 ops,o pe,,= sched-flags,b,= mcast-group,,= mcast-port,,= mcast-ttl,,= sync-maxlen,,= tun-info
        tun-type,,= tun-port,,= tun-nocsum tun-csum tun-remcsum
        """.Split([' ', '\n']).Select(entry => (entry + ",,").Split(','))
        .Select(f => (f[0], f[1].FirstOrDefault(), f[2].FirstOrDefault()))];

    private int _next;
    private string _cluster = "";
    private bool _optionsEnded;

    /// <summary>Words that belong to no option; complete once <see cref="Next"/> has returned null.</summary>
    public List<string> Operands { get; } = [];

    /// <summary>The word that was read last.</summary>
    public string Current => words[_next - 1];

    /// <summary>The next option by its long name; null at the end.</summary>
    public (string Name, string? Value)? Next()
    {
        while (_cluster.Length == 0)
        {
            if (_next == words.Count)
                return null;
            var word = words[_next++];
            if (_optionsEnded || word is not ['-', _, ..])
                Operands.Add(word);
            else if (word == "--")
                _optionsEnded = true;
            else if (word[1] == '-')
                return Long(word[2..].Split('=', 2));
            else
                _cluster = word[1..];
        }

        var (letter, rest) = (_cluster[0], _cluster[1..]);
        var option = Find(known => known.Short == letter);
        _cluster = option.Value == '\0' ? rest : "";
        return (option.Name, option.Value == '\0' ? null : rest.Length == 0 ? Value(option.Value) : rest[(rest[0] == '=' ? 1 : 0)..]);
    }

    private (string, string?) Long(string[] parts)
    {
        var option = Find(known => known.Name == parts[0]);
        if (option.Value != '\0')
            return (option.Name, parts.Length == 2 ? parts[1] : Value(option.Value));
        return parts.Length == 1 ? (option.Name, null) : throw Bad("option does not take an argument");
    }

    private (string Name, char Short, char Value) Find(Predicate<(string Name, char Short, char Value)> match) =>
        Array.Find(Known, match) is { Name: not null } found ? found : throw Bad("unknown option");

    private string? Value(char kind)
    {
        if (kind == '?' && (_next == words.Count || words[_next].StartsWith('-')))
            return null;
        return _next < words.Count ? words[_next++] : throw Bad("missing argument");
    }

    private IpvsadmException Bad(string why) => new($"{Current}: {why}", IpvsadmException.Refused);
}
