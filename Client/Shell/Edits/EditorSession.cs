using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>A bare <c>edit</c>. The text is in a folder that only the user can read, and stays there until it is in force.</summary>
internal sealed class EditorSession
{
    private readonly ClusterTopology _before;
    private readonly string _program;
    private readonly string _shown;
    private readonly string _folder;
    private int _isSettled;

    private EditorSession(Draft start)
    {
        _program = start.Program;
        _before = CanonicalJson.Parse(start.Document.ToJsonString()).Topology
            ?? throw Draft.Refusal("The topology has fields that this program does not know. Upgrade it, or use edit --set.");
        string[] lines =
        [
            ExportStamp.OfContent(CanonicalJson.WriteIndented(_before)).Comment,
            "# Save and quit to see the plan. A field that is left out has its default, and *** keeps a secret.",
            .. YamlText.Lines(JsonNode.Parse(SparseJson.Write(_before))),
        ];
        _shown = string.Join('\n', lines) + "\n";
        _folder = Directory.CreateTempSubdirectory("clusterportal-").FullName;
        using var file = LocalFiles.CreatePrivate(FilePath);
        file.Write(_shown);
    }

    /// <value>Null: the user has chosen none.</value>
    public static string? ChosenEditor =>
        Array.Find(Array.ConvertAll(["VISUAL", "EDITOR"], Environment.GetEnvironmentVariable), one => !string.IsNullOrWhiteSpace(one));

    private string FilePath => Path.Combine(_folder, "topology.yaml");

    /// <param name="apply">Plans an edit of the newest revision, asks, and carries it out.</param>
    public static async Task RunAsync(Draft start, Func<Action<Draft>, Task> apply, bool isDryRun)
    {
        var session = new EditorSession(start);
        using var interruption = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => session.KeepIfChanged());
        try
        {
            var edited = await session.EditUntilValidAsync();
            await apply(newest => session.Merge(edited, newest));
            if (!isDryRun)
                session.Discard();
        }
        finally
        {
            session.KeepIfChanged();
        }
    }

    private async Task<ClusterTopology> EditUntilValidAsync()
    {
        while (true)
        {
            await OpenAsync();
            var file = TopologyFile.Read(FilePath);
            var (edited, problems) = Read(file);
            if (edited is not null && problems.Count == 0)
                return edited;

            problems.ForEach(problem => Terminal.Note(file.Describe(problem)));
            if (!Terminal.IsInteractive || !await Terminal.ConfirmAsync("Correct it in the editor?", CancellationToken.None))
                throw new CliException(ExitCode.Invalid, "The text is not a valid topology. Nothing was changed.");
        }
    }

    /// <summary>The variable may hold options too, as in "code --wait", so a shell reads it.</summary>
    private async Task OpenAsync()
    {
        var editor = ChosenEditor ?? (File.Exists("/usr/bin/editor") ? "editor" : "vi");
        try
        {
            using var process = Process.Start("/bin/sh", ["-c", editor + " \"$1\"", "sh", FilePath]);
            await process.WaitForExitAsync();
            if (process.ExitCode != 0)
                throw new CliException(ExitCode.Failed, $"Nothing was changed: the editor \"{editor}\" exited with {process.ExitCode}.");
        }
        catch (Win32Exception e)
        {
            throw new CliException(ExitCode.Failed, $"Cannot start {editor}: {e.Message}. Use edit --set.");
        }
    }

    private (ClusterTopology? Edited, List<ValidationProblem> Errors) Read(TopologyFile file)
    {
        var resolved = ResolvedTopology.WithSecrets(file);
        if (resolved.Problems.Count > 0)
            return (null, [.. resolved.Problems]);
        var parsed = CanonicalJson.Parse(resolved.Json);
        if (parsed.Topology is null)
            return (null, [.. parsed.Problems]);
        var edited = OmittedFields.Fill(parsed.Topology, resolved.Json, _before);
        var problems = TopologyRules.CheckChange(edited, _before);
        return (edited, TopologyRules.Forbid(problems) ? [.. problems.Where(problem => problem.Severity == "error")] : []);
    }

    /// <summary>What others have changed while the editor was open stays.</summary>
    private void Merge(ClusterTopology edited, Draft newest)
    {
        var merge = new JsonMerge();
        var merged = merge.Objects("", Draft.Of(_before).Document, Draft.Of(edited).Document, newest.Document);
        if (merge.Contradictions.Count > 0)
        {
            throw new CliException(ExitCode.Conflict,
                $"Nothing was changed, because somebody else has meanwhile changed {Draft.Listed(merge.Contradictions)}.");
        }

        newest.Document.Clear();
        foreach (var (field, value) in merged)
            newest.Document[field] = value?.DeepClone();
    }

    private void Discard()
    {
        if (Interlocked.Exchange(ref _isSettled, 1) == 0)
            Directory.Delete(_folder, recursive: true);
    }

    private void KeepIfChanged()
    {
        // An editor that has failed may have left the user's work in a recovery file.
        var isUntouched = Directory.Exists(_folder) && Directory.GetFileSystemEntries(_folder).Length == 1
            && File.Exists(FilePath) && File.ReadAllText(FilePath) == _shown;
        if (isUntouched)
            Discard();
        else if (Interlocked.Exchange(ref _isSettled, 1) == 0)
            Terminal.Note($"Your text is kept. To use it: {_program} apply -f {FilePath}");
    }
}
