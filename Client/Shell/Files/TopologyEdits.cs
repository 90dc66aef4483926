using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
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
        var added = Add.Select(edit => Assignment(root, edit)).ToList();
        var set = Set.Select(edit => Assignment(root, edit)).ToList();
        var removed = Remove.Select(path => Find(root, path)).ToList();
        added.ForEach(edit => edit.Place.Add(edit.Value));
        set.ForEach(edit => edit.Place.Set(edit.Value));
        removed.ForEach(place => place.Remove());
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

    private static (Place Place, JsonNode? Value) Assignment(JsonNode root, string edit)
    {
        if (edit.Split('=', 2) is not [var path, var text])
            throw new CliException(ExitCode.Usage, $"\"{edit}\" has no value. Write PATH=VALUE, such as /nodes/lb1/priority=200.");
        try
        {
            return (Find(root, path), JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }));
        }
        catch (JsonException e)
        {
            return text is ['{' or '[' or '"', ..]
                ? throw new CliException(ExitCode.Usage, $"The value of {path} is not valid JSON, at byte {e.BytePositionInLine + 1}.")
                : (Find(root, path), JsonValue.Create(text));
        }
    }

    private static Place Find(JsonNode root, string path)
    {
        if (!path.StartsWith('/'))
            throw new CliException(ExitCode.Usage, $"The path \"{path}\" must begin with a slash, as /nodes/lb1/priority does.");
        var place = new Place(path, root, "", root);
        foreach (var token in path.Split('/').Skip(1))
        {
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
        return keys.IndexOf(key) is >= 0 and var index ? list[index] : throw new CliException(ExitCode.Invalid,
            $"{path}: there is no \"{key}\". The list has: {string.Join(", ", keys.Take(MostNamesListed).DefaultIfEmpty("nothing"))}"
            + (keys.Count > MostNamesListed ? " and more." : "."));
    }

    private sealed record Place(string Path, JsonNode Parent, string Key, JsonNode? Value)
    {
        public CliException Missing() =>
            new(ExitCode.Invalid, $"{Path}: \"{Key}\" is not set. The command export shows the topology.");

        public void Add(JsonNode? entry)
        {
            if (Parent is JsonArray siblings)
                siblings.Insert(IndexIn(siblings), entry);
            else if ((Parent[Key] ??= new JsonArray()) is JsonArray list)
                list.Add(entry);
            else
                throw new CliException(ExitCode.Invalid, $"{Path} is not a list. Use --set.");
        }

        public void Set(JsonNode? value)
        {
            if (Parent is JsonArray list)
                list[IndexIn(list)] = value;
            else
                Parent[Key] = value;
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
