namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>Hands each pcs command to the part that it changes, and follows the copies of the CIB that <c>-f</c> edits.</summary>
internal sealed class PcsCommands(PcsCib cib, PcsCluster cluster)
{
    private readonly PcsResources _resources = new(cib);
    private readonly PcsConstraints _constraints = new(cib);
    private readonly Dictionary<string, Place> _unpushed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _copiedAt = new(StringComparer.Ordinal);
    private int _version;
    private int _count;

    public void Run(PcsCommand command)
    {
        cib.At = command.Place;
        var file = command.Flag("-f");
        if (++_count > PcsCib.MostStatements || command.Words.Length > 1_000)
            cib.At.Error($"At most {PcsCib.MostStatements} pcs commands of {1_000} words each are read.");
        else if (command.Words is ["cluster", "cib", .. var copy])
            _copiedAt[Path.GetFileName(copy.FirstOrDefault() ?? "")] = _version;
        else if (command.Words is ["cluster", "cib-push", ..] or ["cluster", "push", "cib", ..])
            Push(Path.GetFileName(command.Words.Last(w => !PcsCommand.IsPair(w))), command.Words);
        else
        {
            if (file is null)
                _version++;
            else
                _unpushed.TryAdd(Path.GetFileName(file), command.Place);
            Change(command);
        }

        if (command.UnreadFlag is { } flag)
            cib.At.Error($"The option {flag} is not read here. Correct it, or import the output of \"pcs cluster cib\" instead.");
        if (!cib.At.Line.HasError)
            cib.At.Applied($"Read as a pcs command.");
    }

    public void Close()
    {
        _resources.Close();
        foreach (var place in _unpushed.Values)
            place.Warn($"No cib-push follows this change to a copy of the CIB. It is imported as if the copy had been pushed.");
    }

    private void Change(PcsCommand command)
    {
        if (command.Words is ["resource", "defaults", ..] or ["resource", "op", "defaults", ..])
        {
            var pairs = command.Words.SkipWhile(w => w is not "defaults").Skip(1).SkipWhile(w => w is "update" or "config").ToArray();
            if (pairs is ["set", "create", "meta", ..] or ["set", "create", ['i', 'd', '=', ..], "meta", ..])
                pairs = pairs[(Array.IndexOf(pairs, "meta") + 1)..];
            cib.Assign(cib.Child(cib.Root, command.Words[1] is "op" ? "op_defaults" : "rsc_defaults"), PcsCib.Meta, pairs);
        }
        else if (command.Words is ["constraint", ..] or ["resource", "ban" or "move" or "move-with-constraint" or "clear", ..])
            _constraints.Run(command.Words[1..]);
        else if (command.Words is ["resource" or "stonith", not ("level" or "sbd" or "utilization"), ..])
            _resources.Run(command);
        else
            cluster.Run(command);
    }

    private void Push(string file, string[] words)
    {
        var isDifference = Array.Exists(words, w => w.StartsWith("diff-against=", StringComparison.Ordinal));
        if (!_unpushed.Remove(file))
            cib.At.Warn($"This command is not run. If it affects the cluster, import the output of \"pcs cluster cib\" instead.");
        else if (!isDifference && _copiedAt.GetValueOrDefault(file, _version) != _version)
            cib.At.Warn($"The CIB was changed after this copy was taken, and the push may undo that. Both changes are imported.");
        _copiedAt[file] = ++_version;
    }
}
