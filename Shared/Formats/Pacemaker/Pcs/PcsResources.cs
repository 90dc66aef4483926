namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary><c>pcs resource</c> and <c>pcs stonith</c>.</summary>
internal sealed class PcsResources(PcsCib cib)
{
    private readonly PcsOperations _operations = new(cib);

    public void Run(PcsCommand command)
    {
        var words = command.Words[1..];
        switch (words)
        {
            case ["create", var id, var agent, .. var rest] when !PcsCommand.IsPair(agent) && !PcsCommand.IsPair(id):
                Create(command, id, command.Words[0] is "stonith" ? "stonith:" + agent.Split(':')[^1] : agent, rest);
                break;
            case ["update" or "meta", var id, .. var rest]:
                Each([id], resource => Update(resource, words[0] is "meta" ? ["meta", .. rest] : rest));
                break;
            case ["op", "add" or "remove" or "delete", var id, var name, .. var rest]:
                Each([id], resource => _operations.Change(resource, words[1], name, [.. rest]));
                break;
            case ["delete" or "remove", .. var ids]:
                // Scripts delete first so that they can be run again.
                foreach (var found in ids.Select(cib.Find).OfType<CibElement>())
                    cib.Delete(found);
                break;
            case ["disable" or "unmanage", .. var ids]:
                Each(ids, r => cib.Assign(r, PcsCib.Meta, [words[0] is "disable" ? "target-role=Stopped" : "is-managed=false"]));
                break;
            case ["enable" or "manage", .. var ids]:
                Each(ids, resource => Release(resource, words[0] is "enable"));
                break;
            case ["group", "add", var id, .. var members]:
                Group(id, [.. members.Select(cib.Need).OfType<CibElement>()], command.Flag("--before"), command.Flag("--after"));
                break;
            case ["master", var name, var id, .. var rest] when !PcsCommand.IsPair(id) && id is not "meta":
                Each([id], resource => Clone(resource, "master", [name, .. rest]));
                break;
            case ["clone" or "promotable" or "master", var id, .. var rest]:
                Each([id], resource => Clone(resource, words[0], [.. rest]));
                break;
            default:
                cib.Refuse();
                break;
        }
    }

    public void Close() => _operations.Close();

    private void Each(string[] ids, Action<CibElement> change) => ids.Select(cib.Need).OfType<CibElement>().ToList().ForEach(change);

    private void Create(PcsCommand command, string id, string agent, string[] words)
    {
        var resource = cib.Declare(cib.Add(cib.Root, "primitive"), id);
        cib.Attributes(resource, agent.Split(':', 3, StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["ocf", var provider, var type] => ["class=ocf", "provider=" + provider, "type=" + type],
            [var standard, _, ..] => ["class=" + standard, "type=" + agent[(standard.Length + 1)..]],
            _ => ["class=ocf", "type=" + PcsOperations.Spelled(agent)],
        });
        var top = resource;
        foreach (var (keyword, rest) in PcsCommand.Parts(words,
            w => w.TrimStart('-') is "op" or "meta" or "clone" or "promotable" or "master" or "group"))
        {
            if (keyword is "op")
                _operations.Read(resource, "add", rest);
            else if (keyword is "")
                cib.Assign(resource, PcsCib.Parameters, rest.SkipWhile(w => w is "params"));
            else if (keyword is "meta")
                cib.Assign(top, PcsCib.Meta, rest);
            else if (keyword is not "group")
                top = Clone(resource, keyword.TrimStart('-'), rest);
            else if (rest is [_] or [_, "before" or "after", _])
                Group(rest[0], [resource], rest is [_, "before", _] ? rest[2] : null, rest is [_, "after", _] ? rest[2] : null);
            else
                cib.Refuse();
            // The words after --clone and --master belong to the part before the flag in some versions of pcs.
            if (keyword is ['-', ..] && rest.Exists(w => w.Split('=')[0] is not ("notify" or "interleave" or "ordered")
                && w.Split('-')[0] is not ("clone" or "master" or "globally")))
                cib.Refuse();
        }

        _operations.AddDefaults(resource, onlyMonitor: command.Flag("--no-default-ops") is not null);
        if (command.Flag("--disabled") is not null)
            cib.Assign(top, PcsCib.Meta, ["target-role=Stopped"]);
        if (command.Flag("--group") is { } group)
            Group(group, [resource], command.Flag("--before"), command.Flag("--after"));
    }

    private void Update(CibElement resource, string[] words)
    {
        foreach (var (keyword, rest) in PcsCommand.Parts(words, w => w is "op" or "meta"))
        {
            if (keyword is "op")
                _operations.Read(resource, "update", rest);
            else
                cib.Assign(resource, keyword is "" && resource.Tag is "primitive" ? PcsCib.Parameters : PcsCib.Meta, rest);
        }
    }

    /// <summary>enable also reaches across a clone; manage reaches all that is around and in the resource.</summary>
    private void Release(CibElement resource, bool enable)
    {
        var parent = resource.Parent ?? cib.Root;
        IEnumerable<CibElement> others = !enable ? [parent, parent.Parent ?? cib.Root, .. resource.Descendants()]
            : resource.Tag is "clone" or "master" ? resource.Children : parent.Tag is "group" ? [] : [parent];
        foreach (var element in others.Append(resource).Where(PcsCib.IsResource).ToList())
            cib.Assign(element, PcsCib.Meta, [enable ? "target-role=" : "is-managed="]);
    }

    private void Group(string id, List<CibElement> members, string? before, string? after)
    {
        var group = cib.Find(id) ?? cib.Declare(cib.Add(cib.Root, "group"), id);
        var order = group.All("primitive").Except(members).ToList();
        var at = (before ?? after) is { } neighbour ? order.FindIndex(m => m.Id == neighbour) : order.Count;
        if (at < 0 || group.Tag is not "group" || members.Exists(m => m.Tag is not "primitive" || m.Parent?.Tag is "clone" or "master"))
        {
            cib.Refuse();
            return;
        }

        var left = members.ConvertAll(m => m.Parent);
        members.Concat(order.Skip(after is null ? at : at + 1)).ToList().ForEach(member => group.Add(member));
        left.ForEach(cib.Prune);
    }

    private CibElement Clone(CibElement resource, string kind, List<string> words)
    {
        if (resource.Parent != cib.Root || resource.Tag is not ("primitive" or "group"))
        {
            cib.Refuse();
            return resource;
        }

        var tag = kind is "master" ? kind : "clone";
        var named = words is [not "meta", ..] && !PcsCommand.IsPair(words[0]);
        var clone = cib.Declare(cib.Add(cib.Root, tag), named ? words[0] : $"{resource.Id}-{tag}");
        clone.Add(resource);
        cib.Assign(clone, PcsCib.Meta, words.Skip(named ? 1 : 0).Where(w => w is not "meta"));
        if (kind is "promotable")
            cib.Assign(clone, PcsCib.Meta, ["promotable=true"]);
        // pcs points constraints at the clone, except those with sets.
        cib.References([with(StringComparer.Ordinal), resource.Id])
            .FindAll(r => r.Name is not "id").ForEach(r => r.Owner.Set(r.Name, clone.Id));
        return clone;
    }
}
