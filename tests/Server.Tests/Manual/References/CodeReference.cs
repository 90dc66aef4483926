using System.Reflection;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Api.OpenApi;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>Tables of the constants of a class in Shared, from their XML comments and from Shared/Remedies.</summary>
internal static class CodeReference
{
    public static IEnumerable<string> EventSections =>
        In(typeof(EventKind)).Select(kind => kind.Required("section")).Distinct(StringComparer.Ordinal);

    public static string Problems() => Markup.Table(["Code", "Severity", "Subject", "Meaning", "Remedy"],
        Sorted(typeof(ProblemCode)).Select(c => new[] { c.Cell, c.Required("severity"), c.Required("subject"), c.Meaning, Remedy(c) }));

    public static string Warnings() => Markup.Table(["Code", "Severity", "Meaning", "Remedy"], Sorted(typeof(NodeWarning))
        .Select(c => new[] { c.Cell, WarningDescriptors.Of(c.Word).Severity.ToString().ToLowerInvariant(), c.Meaning, Remedy(c) }));

    public static string Exclusions() => Reasons(typeof(ExclusionReason), code => CandidateRemedies.For(code.Word, "NODE"));

    public static string Risks() => Reasons(typeof(RiskReason), code =>
    {
        var remedy = typeof(RiskRemedies).GetMethod(code.Field.Name) ?? typeof(RiskRemedies).GetProperty(code.Field.Name)?.GetMethod;
        return (Sentence?)remedy?.Invoke(null, [.. remedy.GetParameters().Select(parameter => parameter.Name!.ToUpperInvariant())]);
    });

    public static string Meanings(string type) => Markup.Table(["Code", "Meaning"],
        Sorted(typeof(ProblemCode).Assembly.ExportedTypes.Single(one => one.Name == type)).Select(c => new[] { c.Cell, c.Meaning }));

    public static string Events(string section) => Markup.Table(["Kind", "Meaning", "Fields"],
        from kind in In(typeof(EventKind))
        where kind.Required("section") == section
        let isSent = AlertingEvents.Kinds.Contains(kind.Word) && kind.Word != EventKind.GroupStarted // only as the end of a failover
        select new[] { kind.Cell + (isSent ? " ●" : ""), kind.Meaning, kind.Optional("fields") ?? "" });

    private static string Reasons(Type type, Func<Code, Sentence?> remedyOf) => Markup.Table(["Code", "Meaning", "Remedy"],
        Sorted(type).Select(code => new[] { code.Cell, code.Meaning, Markup.Of(remedyOf(code)?.ToString() ?? code.Lacks("remedy")) }));

    private static string Remedy(Code code) => Markup.Of(RemedyGuide.For(code.Word)?.ToString() ?? code.Lacks("remedy"))
        + (code.Optional("details") is { } page ? $" [Details]({page})" : "");

    private static IEnumerable<Code> Sorted(Type type) => In(type).OrderBy(code => code.Word, StringComparer.Ordinal);

    private static IEnumerable<Code> In(Type type) => type.GetFields().Where(f => f.IsLiteral).Select(f => new Code(f));

    private sealed record Code(FieldInfo Field)
    {
        public string Word => (string)Field.GetRawConstantValue()!;

        public string Cell => $"`{Word}`";

        public string Meaning => DocComments.Of(Field) ?? Lacks("<summary>");

        public string? Optional(string name) =>
            DocComments.Parts(Field).FirstOrDefault(part => part.Name.LocalName is "manual")?.Attribute(name)?.Value;

        public string Required(string name) => Optional(name) ?? Lacks($"<manual {name}>");

        public string Lacks(string what) =>
            throw new InvalidOperationException($"{Field.DeclaringType!.Name}.{Field.Name} has no {what}.");
    }
}
