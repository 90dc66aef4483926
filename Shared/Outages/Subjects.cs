using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>The names under which facts and stored spans know a group or a virtual service, such as <c>group:web</c>.</summary>
public static class Subjects
{
    private const string GroupPrefix = "group:";
    private const string ServicePrefix = "service:";

    public static string Group(string name) => GroupPrefix + name;

    public static string Service(string name) => ServicePrefix + name;

    public static string Of((SubjectKind Kind, string Name) subject) =>
        subject.Kind == SubjectKind.Service ? Service(subject.Name) : Group(subject.Name);

    public static (SubjectKind Kind, string Name) Parse(string subject) =>
        (subject.StartsWith(ServicePrefix, StringComparison.Ordinal) ? SubjectKind.Service : SubjectKind.Group, subject.Split(':', 2)[^1]);
}
