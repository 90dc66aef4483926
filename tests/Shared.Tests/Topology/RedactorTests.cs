using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public sealed class RedactorTests
{
    private static readonly Redactor Secrets = Redactor.None.WithFormer(["hunter2"]);

    /// <summary>A text with a Keyed… property is a message, which may quote a program. So a new one cannot be forgotten.</summary>
    [Fact]
    public void Every_message_of_a_report_and_of_an_answer_is_cleaned()
    {
        string[] cleaned =
        [
            JsonSerializer.Serialize(Secrets.Clean((NodeReport)Filled(typeof(NodeReport), "")!), ContractJson.Default.NodeReport),
            JsonSerializer.Serialize(Secrets.Clean((CommandResult)Filled(typeof(CommandResult), "")!), ContractJson.Default.CommandResult),
        ];
        Assert.All(cleaned, json => Assert.Contains("said ***", json, StringComparison.Ordinal));
        Assert.All(cleaned, json => Assert.DoesNotContain("hunter2", json, StringComparison.Ordinal));
    }

    [Fact]
    public void The_newest_thousand_former_secrets_are_kept()
    {
        var many = Redactor.None.WithFormer(Enumerable.Range(0, 1_001).Select(i => $"<{i:0000}>"));
        Assert.Equal("*** *** <1000>", many.Clean("<0000> <0999> <1000>"));
    }

    [Fact]
    public void A_huge_former_secret_leaves_room_for_the_others() =>
        Assert.Equal(["hunter2"], Redactor.None.WithFormer([new string('x', 1_000_001), "hunter2"]).Values);

    /// <summary>An instance with one entry in every list, and the secret in every message.</summary>
    private static object? Filled(Type type, string text)
    {
        if (type == typeof(string))
            return text;
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            var list = Array.CreateInstance(type.GenericTypeArguments[0], 1);
            list.SetValue(Filled(type.GenericTypeArguments[0], text), 0);
            return list;
        }

        if (!type.IsClass || type.IsAbstract || type.Namespace != typeof(NodeReport).Namespace)
            return null;
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(p => p.CanWrite && !p.Name.StartsWith("Keyed", StringComparison.Ordinal)))
        {
            var isMessage = type.GetProperty("Keyed" + property.Name) is not null;
            property.SetValue(value, Filled(property.PropertyType, isMessage ? $"{type.Name}.{property.Name} said hunter2" : "x"));
        }

        return value;
    }
}
