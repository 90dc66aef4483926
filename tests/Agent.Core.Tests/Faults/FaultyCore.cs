using System.Reflection;
using System.Runtime.Loader;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Topology;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>
/// The core and the VIP filter's shortcuts compiled once more from their source, with every fault in them and a switch to choose one, and
/// the simulator running on that: the product itself knows nothing of its tests.
/// </summary>
internal sealed class FaultyCore : AssemblyLoadContext
{
    /// <summary>Relative to the core. It is all that the simulator uses of Agent/Linux.</summary>
    public const string Shortcuts = "../Linux/Gate/Shortcuts";

    private const string Linux = "ClusterPortal.Agent.Linux";

    private const string Friend = """[assembly: System.Runtime.CompilerServices.InternalsVisibleTo("ClusterPortal.Agent.Simulation")]""";

    /// <summary>Each thread has a fault of its own, counted from 1; 0: none.</summary>
    private const string Switch = """
        global using System;
        global using System.Collections.Generic;
        global using System.Linq;
        global using System.Threading;
        [assembly: System.Reflection.AssemblyVersion("1.0.0.0")]
        public static class Planted
        {
            [ThreadStatic]
            public static int Fault;
        }
        """;

    private readonly string _source;
    private readonly IReadOnlyList<PlantedFault> _faults;
    private readonly FieldInfo[] _switches;
    private readonly Type _scenario;
    private readonly Func<ulong, string?> _history;

    /// <summary>The runtime asks again for each reference to another version, and refuses a second copy.</summary>
    private Assembly? _core;
    private Assembly? _linux;

    public FaultyCore(string source, IReadOnlyList<PlantedFault> faults)
        : base("faulty core")
    {
        (_source, _faults) = (source, faults);
        var simulation = LoadFromAssemblyName(typeof(Cluster).Assembly.GetName());
        AssemblyName[] faulty = [typeof(ClusterNode).Assembly.GetName(), new(Linux)];
        _switches = [.. faulty.Select(name => LoadFromAssemblyName(name).GetType("Planted")!.GetField("Fault")!)];
        _scenario = simulation.GetType(typeof(Scenario).FullName!)!;
        _history = simulation.GetType(typeof(SeedRun).FullName!)!.GetMethod(nameof(SeedRun.Failure), BindingFlags.Static | BindingFlags.NonPublic)!.CreateDelegate<Func<ulong, string?>>();
    }

    /// <summary>The control: a core that fails without any fault would seem to catch them all.</summary>
    public string? PlayWithoutFault(ulong seed) => _history(seed);

    /// <summary>What the fault made of a story; null: nothing else than it is.</summary>
    public string? Play(PlantedFault fault, string story)
    {
        Choose(NumberOf(fault));
        try
        {
            var scenario = Activator.CreateInstance(_scenario, story)!;
            var log = _scenario.GetMethod(nameof(Scenario.Play))!.Invoke(scenario, null);
            return (string?)_scenario.GetMethod(nameof(Scenario.Differs))!.Invoke(scenario, [log]);
        }
        catch (TargetInvocationException broken)
        {
            return broken.InnerException!.Message;
        }
        finally
        {
            Choose(0);
        }
    }

    /// <summary>What goes wrong in a random history with the fault; null: nothing.</summary>
    public string? Play(PlantedFault fault, ulong seed)
    {
        Choose(NumberOf(fault));
        try
        {
            return _history(seed);
        }
        finally
        {
            Choose(0);
        }
    }

    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name == typeof(ClusterNode).Assembly.GetName().Name ? _core ??= Compile(assemblyName.Name, CoreFiles())
        : assemblyName.Name == Linux ? _linux ??= Compile(Linux, FilesIn(Shortcuts))
        : assemblyName.Name == typeof(Cluster).Assembly.GetName().Name ? LoadFromAssemblyPath(typeof(Cluster).Assembly.Location)
        : null;

    private int NumberOf(PlantedFault fault) => _faults.ToList().IndexOf(fault) + 1;

    private void Choose(int fault) => Array.ForEach(_switches, chosen => chosen.SetValue(null, fault));

    private IEnumerable<string> FilesIn(string folder) =>
        Directory.EnumerateFiles(Path.Combine(_source, folder), "*.cs", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(_source, file));

    private IEnumerable<string> CoreFiles() => FilesIn(".")
        .Where(file => !file.StartsWith("obj", StringComparison.Ordinal) && !file.StartsWith("bin", StringComparison.Ordinal))
        .Where(file => Path.GetDirectoryName(file) is not ("WhatIf" or "Editing")); // the simulator runs neither

    private Assembly Compile(string? name, IEnumerable<string> sources)
    {
        var files = sources.ToDictionary(file => file, file => File.ReadAllText(Path.Combine(_source, file)), StringComparer.Ordinal);
        files.Add("attributes", Friend);
        foreach (var fault in _faults)
        {
            foreach (var edit in fault.Edits.Where(edit => edit.File.StartsWith(Shortcuts, StringComparison.Ordinal) == (name == Linux)))
                files[edit.File] = Plant(fault, edit, files[edit.File]);
        }

        var options = new CSharpParseOptions(LanguageVersion.Latest);
        var compilation = CSharpCompilation.Create(
            name,
            [CSharpSyntaxTree.ParseText(Switch, options), .. files.Select(file => CSharpSyntaxTree.ParseText(file.Value, options, file.Key))],
            [.. Directory.EnumerateFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System*.dll").Append(typeof(ClusterTopology).Assembly.Location)
                .Select(file => MetadataReference.CreateFromFile(file))],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release, nullableContextOptions: NullableContextOptions.Enable));
        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        if (!result.Success)
            throw new InvalidOperationException(string.Join('\n', result.Diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error).Take(10)));
        image.Position = 0;
        return LoadFromStream(image);
    }

    private string Plant(PlantedFault fault, Edit edit, string text)
    {
        var at = text.IndexOf(edit.Instead, StringComparison.Ordinal);
        if (at < 0 || text.IndexOf(edit.Instead, at + 1, StringComparison.Ordinal) >= 0)
            throw new InvalidOperationException($"\"{fault.Name}\" is planted in the one place where {edit.File} says:\n{edit.Instead}\nThat place was not found, or there are several: tell the fault where its rule is now.");
        return text[..at] + edit.Planted.Replace("FAULT", $"(global::Planted.Fault == {NumberOf(fault)})", StringComparison.Ordinal) + text[(at + edit.Instead.Length)..];
    }
}
