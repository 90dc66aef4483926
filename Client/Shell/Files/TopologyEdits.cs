using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>Changes to a topology by path. A path is a JSON pointer that names the entries of lists, as a plan does.</summary>
/// <param name="Set">Each is PATH=VALUE, as is each of <paramref name="Add"/>.</param>
internal sealed record TopologyEdits(IReadOnlyList<string> Set, IReadOnlyList<string> Add, IReadOnlyList<string> Remove)
{
    private const int MostNamesListed = 20;

    public void ApplyTo(JsonNode root)
    {
        // All paths are resolved first, because one edit may rename the entry that another goes through.
        var added = Add.Select(edit => Assignment.Of(root, edit, isAddition: true)).ToList();
        var set = Set.Select(edit => Assignment.Of(root, edit, isAddition: false)).ToList();
        var removed = Remove.Select(path => Find(root, path)).ToList();
        added.ForEach(edit => edit.Place.Add(edit.Value));
        set.ForEach(edit => edit.Place.Set(edit.Value));
        removed.ForEach(place => place.Remove());
        RefuseMisshapen(root, [.. added, .. set]);
    }

    /// <summary>The path that an edit would give for a JSON pointer.</summary>
    public static string PathOf(JsonNode? node, string pointer)
    {
        if (pointer.Split('/', 3) is not [_, var token, ..])
            return pointer;
        var rest = pointer[(token.Length + 1)..];
        return node is JsonArray list && list.All(entry => entry is JsonObject)
            && int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var i) && i < list.Count
            ? JsonPointer.Append("", TopologyDiff.Keys(list)[i]) + PathOf(list[i], rest)
            : $"/{token}{PathOf((node as JsonObject)?[token], rest)}";
    }

    /// <summary>An unknown field is left to the back end, because a portal may know more fields than this program.</summary>
    private static void RefuseMisshapen(JsonNode root, List<Assignment> edits)
    {
        var json = root.ToJsonString();
        var problems = CanonicalJson.Parse(json).Problems;
        if (edits.Count == 0 || !problems.Any(problem => problem.Code is "wrong-type" or "required"))
            return;
        throw new CliException(ExitCode.Invalid, "The result is not valid, so nothing was changed.")
        {
            Details = [.. problems.Select(TopologyFile.Edited(json).Describe), .. edits.SelectMany(edit => edit.Advice)],
        };
    }

    /// <param name="createsOwner">The object that the last name belongs to need not exist yet.</param>
    private static Place Find(JsonNode root, string path, bool createsOwner = false)
    {
        if (path.Length == 0)
            throw new CliException(ExitCode.Usage, "The path is empty. Give one such as /nodes/lb1/priority.");
        // People also write timing.deadtimeMs or nodes/lb1/priority.
        if (!path.StartsWith('/'))
            path = "/" + (path.Contains('/', StringComparison.Ordinal) ? path : path.Replace('.', '/'));
        var place = new Place(path, root, "", root);
        var tokens = path.Split('/')[1..];
        foreach (var (position, token) in tokens.Index())
        {
            if (createsOwner && position == tokens.Length - 1 && place is { Value: null, Parent: JsonObject owner })
                place = place with { Value = owner[place.Key] = new JsonObject() };
            var key = token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
            place = place.Value switch
            {
                JsonObject map => new(path, map, key, map[key]),
                JsonArray list when list.All(entry => entry is JsonObject) => new(path, list, key, Entry(list, key, path)),
                JsonArray list when int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var i) && i < list.Count =>
                    new(path, list, key, list[i]),
                JsonArray list => throw new CliException(ExitCode.Invalid, $"{path}: give a position from 0 to {list.Count - 1}."),
                null => throw place.Missing(),
                _ => throw new CliException(ExitCode.Invalid, $"{path}: \"{place.Key}\" has no named parts. Set it as a whole."),
            };
        }

        return place;
    }

    private static JsonNode? Entry(JsonArray list, string key, string path)
    {
        var keys = TopologyDiff.Keys(list);
        if (keys.IndexOf(key) is >= 0 and var index)
            return list[index];
        // A real server or a VIP is also known by its address, whatever its name.
        if (list.Where(entry => IsAt(entry!, key)).ToList() is [var only])
            return only;
        throw new CliException(ExitCode.Invalid,
            $"{path}: there is no \"{key}\". The list has: {string.Join(", ", keys.Take(MostNamesListed).DefaultIfEmpty("nothing"))}"
            + (keys.Count > MostNamesListed ? " and more." : "."));
    }

    private static bool IsAt(JsonNode entry, string key)
    {
        var port = entry["port"]?.ToString() is { } own and not "0" ? own : entry.Parent?.Parent?["port"]?.ToString();
        return entry["address"]?.ToString() is { } address && (key == address || key == $"{address}:{port}");
    }

    /// <param name="Advice">A line with a valid value, if one is known.</param>
    private sealed record Assignment(Place Place, TypedValue Value, string[] Advice)
    {
        public static Assignment Of(JsonNode root, string edit, bool isAddition)
        {
            if (edit.Split('=', 2) is not [var path, var text])
                throw new CliException(ExitCode.Usage, $"\"{edit}\" has no value. Write PATH=VALUE, such as /nodes/lb1/priority=200.");
            var place = Find(root, path, createsOwner: !isAddition);
            string[] advice = place.Example(isAddition) is { } example ? [$"A valid value is: '{path}={example}'"] : [];
            try
            {
                return new(place, new TypedValue(text), advice);
            }
            catch (FormatException e)
            {
                throw new CliException(ExitCode.Usage, $"The value of {path} is not valid JSON or YAML. {e.Message}") { Details = advice };
            }
        }
    }

    private sealed record Place(string Path, JsonNode Parent, string Key, JsonNode? Value)
    {
        public CliException Missing() =>
            new(ExitCode.Invalid, $"{Path}: \"{Key}\" is not set. The command export shows the topology.");

        public string? Example(bool isAddition)
        {
            if (Parent is JsonObject owner)
                return isAddition ? ValueExamples.OfEntry(owner, Key) : ValueExamples.OfField(owner, Key);
            return Parent.Parent is JsonObject listOwner ? ValueExamples.OfEntry(listOwner, Parent.GetPropertyName()) : null;
        }

        public void Add(TypedValue entry)
        {
            if (Parent is JsonArray siblings)
                siblings.Insert(IndexIn(siblings), entry.AsEntry(siblings));
            else if ((Parent[Key] ??= new JsonArray()) is JsonArray list)
                list.Add(entry.AsEntry(list));
            else
                throw new CliException(ExitCode.Invalid, $"{Path} is not a list. Use --set.");
        }

        public void Set(TypedValue value)
        {
            if (Parent is JsonArray list)
            {
                list[IndexIn(list)] = value.AsEntry(list);
                return;
            }

            foreach (var (field, content) in value.AsField(Parent.AsObject(), Key))
                Parent[field] = content?.DeepClone();
        }

        public void Remove()
        {
            if (Parent is JsonArray list)
                list.RemoveAt(IndexIn(list));
            else if (!Parent.AsObject().Remove(Key))
                throw Missing();
        }

        private int IndexIn(JsonArray list) => list.IndexOf(Value) is >= 0 and var index ? index
            : throw new CliException(ExitCode.Usage, $"{Path} is replaced or removed twice. Name it once.");
    }
}
