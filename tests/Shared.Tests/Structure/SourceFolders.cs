using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Tests.Structure;

/// <summary>
/// The folders directly below a project and what their source files use. It reads source, not assemblies, because the compiler leaves no
/// trace of a constant's owner.
/// </summary>
internal sealed class SourceFolders
{
    public const string Root = "(root)";

    private readonly string _namespace;
    private readonly List<(string Path, string Folder, string Code)> _files;
    private readonly ILookup<string, string> _types;

    public SourceFolders(string rootNamespace, IEnumerable<(string Path, string Text)> files)
    {
        _namespace = rootNamespace;
        _files = [.. files.Select(f => (f.Path, f.Path.Split('/') is [var folder, _, ..] ? folder : Root, CodeOf(f.Text)))];
        _types = _files
            .SelectMany(f => Find(f.Code, @"^(?:public|internal)[a-z ]* (?:class|record|struct|interface|enum) (?<name>[A-Z]\w*)")
                .Select(type => (f.Folder, Type: type)))
            .ToLookup(t => t.Folder, t => t.Type);
    }

    public IEnumerable<string> Names => _files.Select(f => f.Folder).Distinct();

    /// <value>Files that would hide a dependency: a global using, or a namespace that is not the folder's.</value>
    public IEnumerable<string> Misplaced => _files
        .Where(f => Find(f.Code, @"^global (?<name>using)").Any()
            || Find(f.Code, @"^namespace (?<name>[\w.]+)").Any(n => !Fits(n, f.Folder)))
        .Select(f => f.Path);

    public static SourceFolders Read(string directory, string rootNamespace) => new(rootNamespace, Directory
        .EnumerateFiles(directory, "*", SearchOption.AllDirectories)
        .Where(path => Path.GetExtension(path) is ".cs" or ".razor")
        .Select(path => Path.GetRelativePath(directory, path))
        .Where(path => path.Split('/')[0] is not ("bin" or "obj"))
        .Select(path => (path, File.ReadAllText(Path.Combine(directory, path)))));

    /// <summary>Every use of another folder: by a using directive, by a qualified name, or by naming a type of the root.</summary>
    public IEnumerable<(string Path, string From, string To)> Uses() =>
        from file in _files
        from folder in Names
        where folder != file.Folder && Mentions(file.Code, folder)
        select (file.Path, file.Folder, folder);

    /// <summary>The files that use another project, such as <c>Client</c>.</summary>
    public IEnumerable<(string Path, string Folder)> Importing(string project) => _files
        .Where(f => Find(f.Code, $@"(?<name>ClusterPortal\.{project}\b|(?<![\w.]){project}\.(Model|Text|Components|Layout|Pages)\.)").Any())
        .Select(f => (f.Path, f.Folder));

    /// <summary>The files whose code has one of these identifiers.</summary>
    public IEnumerable<(string Path, string Folder)> Naming(params string[] identifiers) =>
        _files.Where(f => Find(f.Code, $@"\b(?:{string.Join('|', identifiers)})\b").Any()).Select(f => (f.Path, f.Folder));

    private bool Fits(string name, string folder) =>
        folder == Root ? name == _namespace : $"{name}.".StartsWith($"{_namespace}.{folder}.", StringComparison.Ordinal);

    private bool Mentions(string code, string folder)
    {
        var types = string.Join('|', _types[folder].Append("(?!)"));
        var pattern = folder == Root
            ? $@"(?<![\w.])(?:{types})\b(?! *(=[^=]|\{{ get))"
            : $@"{Regex.Escape(_namespace)}\.{folder}\b|\b{folder}\.(?:\w+\.)?(?:{types})\b";
        return Find(code, pattern).Any();
    }

    /// <summary>Without comments, and with only the holes of string literals.</summary>
    private static string CodeOf(string text) => Regex.Replace(text, @"//.*|'\\?.'|""(\\.|[^""\\\n])*""",
        m => m.Value[0] == '"' ? $" {string.Join(' ', Find(m.Value, @"\{(?<name>[^}]*)"))} " : "",
        RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1));

    private static IEnumerable<string> Find(string code, string pattern) =>
        Regex.Matches(code, pattern, RegexOptions.Multiline | RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1))
            .Select(m => m.Groups["name"].Value);
}
