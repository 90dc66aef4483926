using ClusterPortal.Shared.Tests.Formats;
using SharpFuzz;

// The importers under AFL++; "./portal soak fuzz" calls each of these in turn.
switch (args)
{
    case ["seeds", var fixtures, var folder]:
        foreach (var (i, seed) in ImportLaws.Seeds(fixtures).Index())
            File.WriteAllBytes(Path.Combine(folder, $"seed-{i}"), seed);
        break;
    case ["instrument", var library]:
        Fuzzer.Instrument(library, type => type.StartsWith("ClusterPortal.Shared.Formats", StringComparison.Ordinal), Options.Value);
        break;
    case ["replay", var finding]:
        ImportLaws.Check(File.ReadAllBytes(finding));
        break;
    default:
        Fuzzer.Run(input =>
        {
            using var content = new MemoryStream();
            input.CopyTo(content);
            ImportLaws.Check(content.ToArray());
        });
        break;
}
